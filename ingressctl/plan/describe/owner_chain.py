"""Build an object's ownership tree and find the root cause when it is not ready.

Children are found by owner reference, or by label across namespaces. The children of a route
include its gateways. The root cause is the deepest object that is not ready, because its ancestors
only repeat its state.
"""

from collections.abc import Iterable, Iterator, Mapping

from ingressctl.api.kinds import KNATIVE_ROUTE
from ingressctl.api.records import Record
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_of,
    group_of,
    kind_of,
    labels_of,
    owner_of,
    ref_of,
)
from ingressctl.core.kinds import DEPLOYMENT, GATEWAY, INGRESS_CLASS, ISTIO_GATEWAY, VIRTUAL_SERVICE
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.second_hop import hop_usage
from ingressctl.extensions.serving.resources import CONFIGURATION, POD_AUTOSCALER, REVISION
from ingressctl.plan.describe import ready_state
from ingressctl.plan.describe.ready_state import ReadyState
from ingressctl.providers.istio.gateways import qualify_name

ROUTE_LABELS = ("serving.knative.dev/route", "serving.knative.dev/routeNamespace")
MISSING = ReadyState("Unknown", "NotThere", "the object has not been created yet")
_DEPLOYMENT_REVISION = "deployment.kubernetes.io/revision"

MAX_DEPTH = 12


class OwnerNode(Record):
    """An object, its readiness and its children. `obj` is None if it does not exist."""

    ref: Ref
    obj: Raw | None
    state: ReadyState
    children: tuple[OwnerNode, ...] = ()

    def walk(self) -> Iterator[OwnerNode]:
        """Yield this node and its descendants in pre-order."""
        yield self
        for node in self.children:
            yield from node.walk()

    def list_dependencies(self) -> tuple[OwnerNode, ...]:
        """Return the children that can explain why this object is not ready."""
        if self.ref.group_kind == CONFIGURATION.identity:
            # Earlier revisions may have failed long ago.
            latest = ((self.obj or {}).get("status") or {}).get("latestCreatedRevisionName")
            return tuple(item for item in self.children if latest in (None, item.ref.name))
        if self.ref.group_kind == REVISION.identity and self.state.status == "False":
            # The autoscaler stops a failed revision, so its state is an effect and not the cause.
            return tuple(
                item for item in self.children if item.ref.group_kind != POD_AUTOSCALER.identity
            )
        if self.ref.group_kind == DEPLOYMENT:
            return self.list_current_replica_sets() or self.children
        return self.children

    def list_current_replica_sets(self) -> tuple[OwnerNode, ...]:
        """Return the children of a Deployment that have its revision."""
        revision = annotations_of(self.obj or {}).get(_DEPLOYMENT_REVISION)
        return tuple(
            item
            for item in self.children
            if revision and annotations_of(item.obj or {}).get(_DEPLOYMENT_REVISION) == revision
        )


def list_owners(obj: Raw, snapshot: Snapshot) -> tuple[Ref, ...]:
    """Return the object's owners, from the direct owner up to the root."""
    found: list[Ref] = []
    current: Raw | None = obj
    while current is not None and len(found) < MAX_DEPTH:
        ref = _find_owner(current)
        if ref is None or ref in found:
            break
        found.append(ref)
        current = snapshot.get(ref)
    return tuple(found)


def _find_owner(obj: Raw) -> Ref | None:
    """Return the controller, else the first owner, else the Knative Route in the labels."""
    metadata = obj.get("metadata") or {}
    reference = controller_of(obj) or next(iter(metadata.get("ownerReferences") or ()), None)
    if reference is not None:
        group = group_of(str(reference.get("apiVersion") or ""))
        own_namespace = str(metadata.get("namespace") or "")
        return Ref(
            group, str(reference.get("kind") or ""), own_namespace, str(reference.get("name") or "")
        )
    route, namespace = (labels_of(obj).get(label, "") for label in ROUTE_LABELS)
    if route and kind_of(obj) != KNATIVE_ROUTE:
        return Ref(*KNATIVE_ROUTE, namespace or ref_of(obj).namespace, route)
    return None


def find_root(obj: Raw, snapshot: Snapshot) -> Raw:
    """Return the topmost owner that exists, or the object itself."""
    existing = list(filter(None, map(snapshot.get, list_owners(obj, snapshot))))
    return existing[-1] if existing else obj


def build_tree(obj: Raw, snapshot: Snapshot, *, missing: Iterable[Raw] = ()) -> OwnerNode:
    """Return the object's tree. `missing` lists desired objects that may not exist yet."""
    desired = {ref_of(item): item for item in missing if snapshot.get(ref_of(item)) is None}
    return _build_node(obj, snapshot, desired, frozenset())


def _build_node(
    obj: Raw, snapshot: Snapshot, missing: Mapping[Ref, Raw], seen: frozenset[Ref]
) -> OwnerNode:
    ref, owner = ref_of(obj), owner_of(obj)
    state = ready_state.get_state(obj)
    if ref in seen or len(seen) >= MAX_DEPTH:
        return OwnerNode(ref, obj, state)
    seen |= {ref}
    children = [
        _build_node(item, snapshot, missing, seen)
        for item in _list_children(obj, snapshot)
        if ref_of(item) not in seen
    ]
    children += [OwnerNode(key, None, MISSING) for key in missing if owner.controls(missing[key])]
    children += _list_gateway_nodes(obj, snapshot)
    return OwnerNode(ref, obj, state, tuple(sorted(children, key=_get_sort_key)))


def _list_children(obj: Raw, snapshot: Snapshot) -> Iterator[Raw]:
    yield from snapshot.owned(owner_of(obj))
    ref = ref_of(obj)
    if ref.group_kind == KNATIVE_ROUTE:
        labels = dict(zip(ROUTE_LABELS, (ref.name, ref.namespace), strict=True))
        for other in snapshot.list(VIRTUAL_SERVICE, None, labels):
            if controller_of(other) is None:
                yield other


def _get_sort_key(node: OwnerNode) -> tuple[bool, str, str, str]:
    """Sort by kind and name, with gateways last."""
    is_gateway = node.ref.group_kind in (ISTIO_GATEWAY, GATEWAY, INGRESS_CLASS)
    return is_gateway, node.ref.kind, node.ref.namespace, node.ref.name


def _list_gateway_nodes(obj: Raw, snapshot: Snapshot) -> Iterator[OwnerNode]:
    """Yield a route's existing gateways or IngressClass. Checks report missing ones."""
    for ref in dict.fromkeys(_list_gateway_refs(obj)):
        found = snapshot.get(ref)
        if found is not None:
            yield OwnerNode(ref, found, ready_state.get_state(found))


def _list_gateway_refs(obj: Raw) -> Iterator[Ref]:
    ref, spec = ref_of(obj), obj.get("spec") or {}
    if ref.group_kind == VIRTUAL_SERVICE:
        for name in map(str, spec.get("gateways") or ()):
            namespace, _, gateway_name = qualify_name(name, ref.namespace).rpartition("/")
            if namespace:  # `mesh` has none
                yield Ref(*ISTIO_GATEWAY, namespace, gateway_name)
    elif ref.group == GATEWAY[0]:
        for parent in spec.get("parentRefs") or ():
            namespace = str(parent.get("namespace") or ref.namespace)
            yield Ref(*GATEWAY, namespace, str(parent.get("name") or ""))
    elif ref.kind == "Ingress" and spec.get("ingressClassName"):
        yield Ref(*INGRESS_CLASS, "", str(spec["ingressClassName"]))


def find_root_cause(node: OwnerNode) -> OwnerNode | None:
    """Return the deepest unready object, preferring a failed one to a pending one.

    Return None if every object is ready or reports no readiness.
    """
    deepest = list(_find_unready_leaves(node, 0))
    if not deepest:
        return None
    return max(deepest, key=lambda item: (item[1].state.status == "False", item[0]))[1]


def _find_unready_leaves(node: OwnerNode, depth: int) -> Iterator[tuple[int, OwnerNode]]:
    """Yield the unready objects that have no unready descendants, with their depth.

    The descendants of a ready object, such as an old revision, are ignored.
    """
    if not node.state.is_unready and node.state.status:
        return
    children = [
        end for item in node.list_dependencies() for end in _find_unready_leaves(item, depth + 1)
    ]
    if children and node.state.reason != hop_usage.UNAVAILABLE:  # routes only repeat that cause
        yield from children
    elif node.state.is_unready:
        yield depth, node
