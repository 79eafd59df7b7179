"""The source declaration for Revision."""

from typing import TYPE_CHECKING

from ingressctl.api.knative import keys
from ingressctl.api.refs import labels_of
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Commands, Source, Writes
from ingressctl.core.source.permissions import SERVING, PolicyRule
from ingressctl.extensions.serving import resources

if TYPE_CHECKING:
    from ingressctl.sources.knative.revision import reconcile
else:
    reconcile = DeferredModule("ingressctl.sources.knative.revision.reconcile")

_PULL_SECRET_RESOURCES = ("secrets", "serviceaccounts")

REVISION = Source(
    resource=resources.REVISION,
    reconcile=reconcile.reconcile,
    permissions=(
        *permissions.allow_reconcile(resources.REVISION, SERVING),
        # For removing the labels of Routes that no longer refer to it.
        permissions.allow_write(resources.REVISION, SERVING, verbs=("patch",)),
        *(PolicyRule("", name, ("get",), (SERVING,)) for name in _PULL_SECRET_RESOURCES),
        permissions.allow_read(resources.POD, SERVING),
        permissions.allow_read(resources.POD_AUTOSCALER, SERVING),
        *(
            permissions.allow_write(child, SERVING, verbs=("create", "patch"))
            for child in (resources.DEPLOYMENT, resources.POD_AUTOSCALER)
        ),
    ),
    feature=SERVING,
    writes=Writes(policy=write_policy.MANAGED),
    commands=Commands(
        short_names=("rev",),
        columns=(
            Column("CONFIG", lambda obj: labels_of(obj).get(keys.CONFIGURATION)),
            Column("GENERATION", lambda obj: labels_of(obj).get(keys.CONFIGURATION_GENERATION)),
            "READY",
            "REASON",
            Column("ACTUAL", build_status_cell("actualReplicas")),
            Column("DESIRED", build_status_cell("desiredReplicas")),
        ),
    ),
)
