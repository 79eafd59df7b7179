"""The source declaration for Knative Services."""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.serving.resources import KSERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Source
from ingressctl.sources.knative import (
    access,
    admission,
    checks,
    model_host,
    reconcile,
    resolution_checks,
    visibility,
)
from ingressctl.sources.knative.canary_edits import actions
from ingressctl.sources.knative.service import children
from ingressctl.sources.knative.service import reconcile as service_reconcile
from ingressctl.sources.knative.service.source import PERMISSIONS


def _reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Manage the Service's children in place of Knative, or else only route to its revisions."""
    if reader.settings.replaces_serving:
        return service_reconcile.reconcile(obj, reader=reader, now=now)
    return reconcile.reconcile_routes(obj, reader=reader, now=now)


SERVICE = Source(
    resource=KSERVICE,
    reconcile=_reconcile,
    write_policy=write_policy.ROUTED,
    write_policy_by_part={"serving": write_policy.MANAGED},
    permissions=(permissions.allow_read(KSERVICE, permissions.KNATIVE), *PERMISSIONS),
    short_names=("ksvc", "kservice"),
    simulated_admission=dict.fromkeys(admission.KINDS, admission.admit),
    checks=(checks.check, admission.check_config_maps, resolution_checks.check, visibility.check),
    check_visibility=visibility.check_object,
    is_proxy_only=True,
    claimant=reconcile.CLAIMANT,
    find_protection=access.find_protection,
    withdraw=children.withdraw,
    join_model_host=model_host.join,
    edit_canaries=actions.apply,
    columns=(
        Column("URL", build_status_cell("url")),
        Column("LATESTCREATED", build_status_cell("latestCreatedRevisionName")),
        Column("LATESTREADY", build_status_cell("latestReadyRevisionName")),
        "READY",
        "REASON",
    ),
)
