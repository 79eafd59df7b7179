"""The RBAC rules for reconciling Knative Services in place of Knative."""

from __future__ import annotations

from dataclasses import replace

from ingressctl.core.serving.resources import CONFIGURATION, KSERVICE, REVISION, ROUTE
from ingressctl.core.source import permissions
from ingressctl.core.source.permissions import SERVING

PERMISSIONS = (
    *permissions.allow_reconcile(KSERVICE, SERVING),
    *(permissions.allow_read(resource, SERVING) for resource in (CONFIGURATION, REVISION, ROUTE)),
    *(
        replace(permissions.allow_write(resource, SERVING), verbs=("create", "patch"))
        for resource in (CONFIGURATION, ROUTE)
    ),
)
