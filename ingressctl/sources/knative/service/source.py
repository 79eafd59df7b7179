"""The source declaration for Knative Services."""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.deferred import defer
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.serving.resources import CONFIGURATION, KSERVICE, REVISION, ROUTE
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Source
from ingressctl.core.source.permissions import SERVING
from ingressctl.sources.knative.admission import offline
from ingressctl.sources.knative.canary_edits import actions
from ingressctl.sources.knative.checks import local_gateway, targets
from ingressctl.sources.knative.common import access
from ingressctl.sources.knative.ingress import model_host
from ingressctl.sources.knative.route import visibility
from ingressctl.sources.knative.service import children, envoy_routes
from ingressctl.sources.knative.service import reconcile as service_reconcile

_SERVING_PERMISSIONS = (
    *permissions.allow_reconcile(KSERVICE, SERVING),
    *(permissions.allow_read(resource, SERVING) for resource in (CONFIGURATION, REVISION, ROUTE)),
    *(
        replace(permissions.allow_write(resource, SERVING), verbs=("create", "patch"))
        for resource in (CONFIGURATION, ROUTE)
    ),
)
"""The RBAC rules for reconciling Services in place of Knative."""


def _reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Manage the Service's children in place of Knative, or else only route to its revisions."""
    if reader.settings.replaces_serving:
        return service_reconcile.reconcile(obj, reader=reader, now=now)
    return envoy_routes.reconcile_routes(obj, reader=reader, now=now)


SERVICE = Source(
    resource=KSERVICE,
    reconcile=_reconcile,
    write_policy=write_policy.ROUTED,
    write_policy_by_part={"serving": write_policy.MANAGED},
    permissions=(permissions.allow_read(KSERVICE, permissions.KNATIVE), *_SERVING_PERMISSIONS),
    short_names=("ksvc", "kservice"),
    simulated_admission=dict.fromkeys(offline.KINDS, offline.admit),
    checks=(
        local_gateway.check,
        offline.check_config_maps,
        offline.check_default_limits,
        targets.check,
        visibility.check,
    ),
    check_visibility=visibility.check_object,
    is_proxy_only=True,
    claimant=envoy_routes.CLAIMANT,
    find_protection=defer(lambda: access.find_protection),
    find_visibility=defer(lambda: children.find_visibility),
    join_model_host=defer(lambda: model_host.join),
    edit_canaries=defer(lambda: actions.apply),
    columns=(
        Column("URL", build_status_cell("url")),
        Column("LATESTCREATED", build_status_cell("latestCreatedRevisionName")),
        Column("LATESTREADY", build_status_cell("latestReadyRevisionName")),
        "READY",
        "REASON",
    ),
)
