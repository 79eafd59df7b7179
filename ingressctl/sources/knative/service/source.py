"""The source declaration for Knative Services."""

from typing import TYPE_CHECKING

from ingressctl.core.deferred import DeferredModule
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import (
    Admission,
    Checks,
    Commands,
    Hosts,
    Prediction,
    Restrictions,
    Source,
    Writes,
)
from ingressctl.core.source.permissions import SERVING
from ingressctl.extensions.serving.resources import CONFIGURATION, KSERVICE, REVISION, ROUTE
from ingressctl.sources.knative.admission import offline
from ingressctl.sources.knative.checks import local_gateway, operator, targets
from ingressctl.sources.knative.route import visibility

if TYPE_CHECKING:
    from ingressctl.sources.knative.canary_edits import actions as canary_actions
    from ingressctl.sources.knative.common import access
    from ingressctl.sources.knative.ingress import model_host
    from ingressctl.sources.knative.service import children, envoy_routes, reconcile
else:
    canary_actions = DeferredModule("ingressctl.sources.knative.canary_edits.actions")
    access = DeferredModule("ingressctl.sources.knative.common.access")
    model_host = DeferredModule("ingressctl.sources.knative.ingress.model_host")
    children = DeferredModule("ingressctl.sources.knative.service.children")
    envoy_routes = DeferredModule("ingressctl.sources.knative.service.envoy_routes")
    reconcile = DeferredModule("ingressctl.sources.knative.service.reconcile")

_SERVING_PERMISSIONS = (
    *permissions.allow_reconcile(KSERVICE, SERVING),
    *(permissions.allow_read(resource, SERVING) for resource in (CONFIGURATION, REVISION, ROUTE)),
    *(
        permissions.allow_write(resource, SERVING, verbs=("create", "patch"))
        for resource in (CONFIGURATION, ROUTE)
    ),
)
"""The RBAC rules for reconciling Services in place of Knative."""


SERVICE = Source(
    resource=KSERVICE,
    reconcile=reconcile.reconcile_or_route,
    permissions=(permissions.allow_read(KSERVICE, permissions.KNATIVE), *_SERVING_PERMISSIONS),
    is_proxy_only=True,
    writes=Writes(policy_by_part={"serving": write_policy.MANAGED}),
    hosts=Hosts(
        list_claims=envoy_routes.list_claims,
        join_model_host=model_host.join,
    ),
    restrictions=Restrictions(
        find_protection=access.find_protection,
        find_visibility=children.find_visibility,
    ),
    admission=Admission(check_visibility=visibility.check_object),
    prediction=Prediction(admission_rules=dict.fromkeys(offline.KINDS, offline.admit)),
    checks=Checks(
        of_simulation=(
            local_gateway.check,
            offline.check_config_maps,
            offline.check_default_limits,
            operator.check,
            targets.check,
            visibility.check,
        )
    ),
    commands=Commands(
        short_names=("ksvc", "kservice"),
        edit_canaries=canary_actions.apply,
        columns=(
            Column("URL", build_status_cell("url")),
            Column("LATESTCREATED", build_status_cell("latestCreatedRevisionName")),
            Column("LATESTREADY", build_status_cell("latestReadyRevisionName")),
            "READY",
            "REASON",
        ),
    ),
)
