"""The source declaration for ServerlessService."""

from __future__ import annotations

from ingressctl.core.kinds import Resource
from ingressctl.core.source import permissions
from ingressctl.core.source.interface import Source
from ingressctl.sources.pod_addressability import reconcile

_FEATURE = f"{permissions.KINGRESS}:istio"
_RESOURCE = Resource(
    "networking.internal.knative.dev", "ServerlessService", "serverlessservices", ("v1alpha1",)
)
_DESTINATION_RULES = Resource(*reconcile.DESTINATION_RULE, "destinationrules", ("v1beta1",))

SERVERLESS_SERVICE = Source(
    resource=_RESOURCE,
    reconcile=reconcile.reconcile,
    permissions=(
        *(
            rule
            for rule in permissions.allow_reconcile(_RESOURCE, _FEATURE)
            if not rule.resource.endswith("/status")
        ),
        permissions.allow_read(_DESTINATION_RULES, _FEATURE),
        permissions.allow_write(_DESTINATION_RULES, _FEATURE),
    ),
    feature=_FEATURE,
    short_names=("sks",),
)
