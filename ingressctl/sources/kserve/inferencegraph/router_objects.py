"""List the router objects to apply, in order, and the stale ones to delete."""

from collections.abc import Iterable

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, is_alias, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Child
from ingressctl.core.snapshot import Kind
from ingressctl.core.source import scaling
from ingressctl.sources.kserve.inferencegraph import (
    autoscalers,
    graph_checksum,
    knative_workload,
    router_pod,
    standard_workload,
)
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope

STANDARD_KINDS = (SERVICE, DEPLOYMENT, *scaling.KINDS)
KINDS = (*STANDARD_KINDS, KNATIVE_SERVICE, CONFIG_MAP)


def build_desired(scope: GraphScope) -> tuple[Child, ...]:
    """Return the router's objects. Raises ConfigError or UnknownAutoscalerClassError.

    Routes need only the Service. The rest is included only if ingressctl manages workloads.
    """
    children = (
        _build_standard_objects(scope) if scope.is_standard else _build_knative_objects(scope)
    )
    if not scope.mounts_graph or not scope.writes_workloads:
        return children
    mounted = scope.build_ref(CONFIG_MAP, router_pod.get_configmap_name(scope))
    body = router_pod.build_configmap(scope, graph_checksum.build_annotations(scope))
    waiting = (_wait_for_graph(child, mounted) for child in children)
    return (Child(mounted, body, "workloads"), *waiting)


def _wait_for_graph(child: Child, mounted: Ref) -> Child:
    """Write the routers' workload after their ConfigMap, or new pods would load the old graph."""
    if child.ref.group_kind not in (DEPLOYMENT, KNATIVE_SERVICE):
        return child
    return replace(child, after=(*child.after, mounted))


def build_desired_when_stopped(scope: GraphScope) -> tuple[Child, ...]:
    """Return no objects, except for an existing HPA in KServe-compatible mode."""
    if not (scope.is_standard and scope.writes_workloads and autoscalers.should_keep_hpa(scope)):
        return ()
    found = autoscalers.build_autoscaler(scope)
    return () if found is None else (Child(*found, "workloads"),)


def list_stale(scope: GraphScope, children: Iterable[Child]) -> tuple[Ref, ...]:
    """Return the objects that the graph owns but no longer needs."""
    kept = {child.ref for child in children}
    return tuple(
        sorted(
            ref
            for obj in scope.reader.owned(scope.graph.owner)
            if (ref := ref_of(obj)) not in kept
            and ref.group_kind in KINDS
            and _can_prune(ref.group_kind, scope)
            and not is_alias(obj)
        )
    )


def _can_prune(kind: Kind, scope: GraphScope) -> bool:
    """Check the pruning switches. KServe keeps autoscalers and the other mode's objects."""
    if kind == CONFIG_MAP:
        return True
    if (kind in STANDARD_KINDS) != scope.is_standard:
        return scope.reader.is_enabled(Switch.GRAPH_KEEP_DEPLOYMENT_MODE)
    return kind not in scaling.KINDS or scope.reader.is_enabled(Switch.GRAPH_PRUNE_AUTOSCALERS)


def _build_knative_objects(scope: GraphScope) -> tuple[Child, ...]:
    return (
        Child(scope.build_ref(KNATIVE_SERVICE), knative_workload.build_service(scope), "workloads"),
    )


def _build_standard_objects(scope: GraphScope) -> tuple[Child, ...]:
    service, deployment = scope.build_ref(SERVICE), scope.build_ref(DEPLOYMENT)
    children = [
        Child(service, standard_workload.build_service(scope), "workloads"),
        Child(deployment, standard_workload.build_deployment(scope), "workloads", (service,)),
    ]
    scaler = autoscalers.build_autoscaler(scope)
    if scaler is not None:
        children.append(Child(*scaler, "workloads", (deployment,)))
    return tuple(children) if scope.writes_workloads else tuple(children[:1])
