"""The source declaration for Configurations."""

from typing import TYPE_CHECKING

from ingressctl.core.deferred import DeferredModule
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Commands, Source, Writes
from ingressctl.core.source.permissions import SERVING
from ingressctl.extensions.serving import resources

if TYPE_CHECKING:
    from ingressctl.sources.knative.configuration import reconcile
else:
    reconcile = DeferredModule("ingressctl.sources.knative.configuration.reconcile")

CONFIGURATION = Source(
    resource=resources.CONFIGURATION,
    reconcile=reconcile.reconcile,
    permissions=(
        *permissions.allow_reconcile(resources.CONFIGURATION, SERVING),
        permissions.allow_write(resources.CONFIGURATION, SERVING, verbs=("patch",)),
        permissions.allow_read(resources.REVISION, SERVING),
        permissions.allow_write(resources.REVISION, SERVING),
        permissions.allow_read(resources.ROUTE, SERVING),
        permissions.allow_read(resources.KSERVICE, SERVING),
        permissions.allow_read(resources.KINGRESS, SERVING),
    ),
    feature=SERVING,
    writes=Writes(policy=write_policy.MANAGED),
    commands=Commands(
        short_names=("config", "cfg"),
        columns=(
            Column("LATESTCREATED", build_status_cell("latestCreatedRevisionName")),
            Column("LATESTREADY", build_status_cell("latestReadyRevisionName")),
            "READY",
            "REASON",
        ),
    ),
)
