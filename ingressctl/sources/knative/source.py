"""The source declaration for Knative Services."""

from __future__ import annotations

from ingressctl.core.kinds import KNATIVE_SERVICE, Resource
from ingressctl.core.source import permissions
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Source
from ingressctl.sources.knative import admission, checks, reconcile, resolution_checks

_RESOURCE = Resource(*KNATIVE_SERVICE, "services", ("v1",))

SERVICE = Source(
    resource=_RESOURCE,
    reconcile=reconcile.reconcile,
    permissions=(permissions.allow_read(_RESOURCE, permissions.KNATIVE),),
    short_names=("ksvc", "kservice"),
    simulated_admission=dict.fromkeys(admission.KINDS, admission.admit),
    checks=(checks.check, admission.check_config_maps, resolution_checks.check),
    is_second_hop=True,
    columns=(
        Column("URL", build_status_cell("url")),
        Column("LATESTCREATED", build_status_cell("latestCreatedRevisionName")),
        Column("LATESTREADY", build_status_cell("latestReadyRevisionName")),
        "READY",
        "REASON",
    ),
)
