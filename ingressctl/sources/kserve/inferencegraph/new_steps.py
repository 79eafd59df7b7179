"""Keep an edit from a graph's routers while it adds a URL that cannot answer yet.

A commit may add a service together with the step that calls it. That service starts more slowly
than a router, and under Argo CD it may be refused while the graph is applied. A step that names a
service waits in `targets`.
"""

from collections.abc import Iterator

from ingressctl.api import calls
from ingressctl.api.admission.graphs import locations
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core import waits
from ingressctl.core.calls import backends
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.inferencegraph import router_pod, router_status
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope
from ingressctl.sources.kserve.inferencegraph.targets import UnresolvedTarget


def find_unready(scope: GraphScope) -> Iterator[UnresolvedTarget]:
    """Yield the new steps of a serving graph that call an unready Service of its namespace.

    A host in another namespace may be unwatched, or belong to another cluster of a mesh.
    """
    reader = scope.reader
    can_wait = reader.snapshot.is_live and reader.is_enabled(Switch.GRAPH_VALIDATE_URLS)
    if not (can_wait and scope.writes_workloads and router_status.get_readiness(scope).ready):
        return
    mounted = reader.get(scope.build_ref(CONFIG_MAP, router_pod.get_configmap_name(scope)))
    stored = filter(None, (mounted, router_status.get_workload(scope)))
    served = {call.target for obj in stored for call in calls.list_calls(obj)}
    if not served:  # the stored graph is lost or damaged, and must be written again
        return
    for call in calls.list_calls(scope.graph.raw):
        target = call.target
        if target is None or target in served or call.host in ("", "localhost"):
            continue
        if target.namespace == scope.graph.namespace and (cause := _find_cause(target, reader)):
            found = backends.identify(target, reader)
            owner = found and reader.get(found.owner)
            yield UnresolvedTarget(
                f"{locations.format_path(call.field)}.serviceUrl",
                "ServiceNotReady",
                f"{target} {cause}, so the routers keep the previous graph",
                waits=True,
                is_starting=bool(owner and waits.is_target_starting(owner, reader)),
            )


def _find_cause(service: Ref, reader: Reader) -> str:
    """Return why a Service cannot answer, or "". Knative creates one only for a ready revision."""
    if not reader.exists(service):
        return "does not exist"
    deployment = reader.get(Ref(*DEPLOYMENT, service.namespace, service.name))
    if deployment is None or deployment["spec"].get("replicas") == 0:
        return ""
    return "" if workload_progress.count_pods(deployment) else "has no ready pod"
