"""The source declaration for PodAutoscaler."""

from typing import TYPE_CHECKING

from ingressctl.api.records import replace
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Commands, Inputs, Source, Writes
from ingressctl.core.source.permissions import SERVING
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.pod_autoscaler import pod_cache

if TYPE_CHECKING:
    from ingressctl.sources.knative.pod_autoscaler import reconcile
else:
    reconcile = DeferredModule("ingressctl.sources.knative.pod_autoscaler.reconcile")

_CHILDREN = (resources.SERVERLESS_SERVICE, resources.METRIC, resources.HPA)
_OBSERVED = (
    resources.DEPLOYMENT,
    resources.POD,
    resources.SERVICE,
    resources.ENDPOINTS,
    resources.ENDPOINT_SLICE,
)

POD_AUTOSCALER = Source(
    resource=resources.POD_AUTOSCALER,
    reconcile=reconcile.reconcile,
    permissions=(
        *permissions.allow_reconcile(resources.POD_AUTOSCALER, SERVING),
        *(permissions.allow_read(resource, SERVING) for resource in (*_CHILDREN, *_OBSERVED)),
        *(permissions.allow_write(resource, SERVING) for resource in _CHILDREN),
        replace(
            permissions.allow_write(resources.DEPLOYMENT, SERVING),
            resource="deployments/scale",
            verbs=("patch",),
        ),
    ),
    feature=SERVING,
    inputs=Inputs(
        watch_labels={resources.POD.identity: pod_cache.LABEL},
        cache_transforms={resources.POD.identity: pod_cache.trim_pod},
    ),
    writes=Writes(policy=write_policy.MANAGED),
    commands=Commands(
        short_names=("kpa", "pa"),
        columns=(
            Column("DESIREDSCALE", build_status_cell("desiredScale")),
            Column("ACTUALSCALE", build_status_cell("actualScale")),
            "READY",
            "REASON",
        ),
    ),
)
