"""The source declaration for Metric."""

from typing import TYPE_CHECKING

from ingressctl.core.deferred import DeferredModule
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.interface import Source, Writes
from ingressctl.core.source.permissions import SERVING
from ingressctl.extensions.serving import resources

if TYPE_CHECKING:
    from ingressctl.sources.knative.metric import reconcile
else:
    reconcile = DeferredModule("ingressctl.sources.knative.metric.reconcile")

_WATCH, _WRITE_STATUS, _ = permissions.allow_reconcile(resources.METRIC, SERVING)

METRIC = Source(
    resource=resources.METRIC,
    reconcile=reconcile.reconcile,
    permissions=(_WATCH, _WRITE_STATUS),
    feature=SERVING,
    writes=Writes(policy=write_policy.MANAGED),
)
