"""Record on Configurations and Revisions which Routes refer to them.

A Route adds its name to the `routes` annotation of its targets, and each target removes the names
of Routes that no longer refer to it. No namespace is listed, and a Route needs no finalizer. A
Revision's routingState label follows the annotation: `active` with any Route, else `reserve`.
"""

from collections.abc import Collection, Iterator

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_ref,
    is_terminating,
    labels_of,
    ref_of,
    version_of,
)
from ingressctl.core.results.outcome import Patch
from ingressctl.extensions.serving import generations
from ingressctl.extensions.serving.resources import (
    CONFIGURATION,
    KINGRESS,
    KSERVICE,
    REVISION,
    ROUTE,
)
from ingressctl.sources.knative.common.reconciliation import Reconciliation, get_readiness

ROUTE_FINALIZER = "routes.serving.knative.dev"
"""Knative's finalizer, which a Route still has after a take-over."""
PENDING, ACTIVE, RESERVE = "pending", "active", "reserve"


def add_route(route: Reconciliation) -> None:
    """Add a Route to the Configurations and Revisions that its spec or status refers to."""
    traffic = list_traffic({"spec": route.spec, "status": route.status})
    targets = {ref_of(obj): obj for entry in traffic for obj in _list_targets(route, entry)}
    for target in targets.values():
        _set_routes(route, target, get_routes(target) | {route.name})


def remove_stale_routes(state: Reconciliation) -> None:
    """Remove from a Configuration or Revision the Routes that no longer use it."""
    if state.owner.ref.kind == REVISION.kind and get_routing_state(state.obj) != ACTIVE:
        return
    routes = get_routes(state.obj)
    remaining = {name for name in routes if _may_use(state, name)}
    if remaining != routes:
        _set_routes(state, state.obj, remaining)


def get_routes(obj: Raw) -> set[str]:
    """Return the names in the object's `routes` annotation."""
    return set(filter(None, annotations_of(obj).get(keys.ROUTES, "").split(",")))


def format_routes(names: Collection[str]) -> str:
    """Return the value of the `routes` annotation."""
    return ",".join(sorted(names))


def get_routing_state(revision: Raw) -> str:
    """Return the routingState label, or ""."""
    return labels_of(revision).get(keys.ROUTING_STATE, "")


def list_traffic(obj: Raw) -> list[Raw]:
    """Return the traffic targets in the status and the spec of a Route or Service."""
    parts = (obj.get("status") or {}, obj.get("spec") or {})
    return [entry for part in parts for entry in part.get("traffic") or ()]


def _list_targets(state: Reconciliation, entry: Raw) -> Iterator[Raw]:
    """Yield the existing objects that a traffic target refers to.

    The latest created revision is included, so that it is reachable before it receives traffic.
    """
    name = entry.get("configurationName") or ""
    if entry.get("revisionName"):
        revision = state.get(REVISION, entry["revisionName"])
        if revision is None:
            return
        yield revision
        name = _get_owner_name(revision, CONFIGURATION.kind) or name
    configuration = state.get(CONFIGURATION, name) if name else None
    if configuration is None:
        return
    yield configuration
    latest = (configuration.get("status") or {}).get("latestCreatedRevisionName")
    if latest and _follows_latest(entry) and (revision := state.get(REVISION, latest)):
        yield revision


def _follows_latest(entry: Raw) -> bool:
    return bool(entry.get("latestRevision", not entry.get("revisionName")))


def _may_use(state: Reconciliation, name: str) -> bool:
    """Return whether the named Route sends traffic to the object, or may be about to."""
    if _get_owner_name(state.obj, KSERVICE.kind) == name:
        return True  # the Service keeps its own name on its Configuration
    route = state.get(ROUTE, name)
    if route is None or is_terminating(route):
        return _is_requested_by_service(state, name)
    return (
        get_readiness(route) == "Unknown"
        or any(_refers_to(state, entry) for entry in list_traffic(route))
        or (get_readiness(route) == "False" and _may_be_served(state, name))
        or _is_requested_by_service(state, name)
    )


def _refers_to(state: Reconciliation, entry: Raw) -> bool:
    if entry.get("revisionName") == state.name and state.owner.ref.kind == REVISION.kind:
        return True
    return any(
        ref_of(target) == state.owner.ref
        or (_follows_latest(entry) and _is_upcoming_revision(state, target))
        for target in _list_targets(state, entry)
    )


def _is_upcoming_revision(revision: Reconciliation, configuration: Raw) -> bool:
    """Return whether a Route that follows the Configuration has yet to learn of the revision."""
    if controller_ref(revision.obj) != ref_of(configuration):
        return False
    status = configuration.get("status") or {}
    observed = generations.get_observed(configuration)
    is_new = generations.get_revision_number(revision.obj) >= observed
    return is_new or status.get("latestReadyRevisionName") == revision.name


def _may_be_served(state: Reconciliation, name: str) -> bool:
    """Return whether gateways may route to the object although a failed Route omits it."""
    ingress = state.get(KINGRESS, name)
    if ingress is None:
        return False
    paths = (path for rule in ingresses.parse_rules(ingress) for path in rule.paths)
    backends = {split.service_name for path in paths for split in path.splits}
    return state.name in backends or not ingresses.is_ready(ingress)


def _is_requested_by_service(state: Reconciliation, name: str) -> bool:
    """Return whether a Service refers to its revision in a spec that its Route has yet to get."""
    if labels_of(state.obj).get(keys.SERVICE) != name:
        return False
    service = state.get(KSERVICE, name)
    if service is None:
        return False
    if stable := route_pins.get_stable(service):
        return stable == state.name
    traffic = (service.get("spec") or {}).get("traffic") or [{}]
    return any(_refers_to(state, {**entry, "configurationName": name}) for entry in traffic)


def _get_owner_name(obj: Raw, kind: str) -> str:
    owner = controller_ref(obj) or Ref("", "", "", "")
    return owner.name if owner.group_kind == (KSERVICE.group, kind) else ""


def _set_routes(state: Reconciliation, target: Raw, routes: set[str]) -> None:
    """Patch the `routes` annotation and a Revision's routingState, unless they are up to date."""
    annotations: dict[str, str | None] = {}
    metadata: dict[str, object] = {"annotations": annotations}
    if routes != get_routes(target):
        annotations[keys.ROUTES] = format_routes(routes) or None
    routing_state = ACTIVE if routes else RESERVE
    if target["kind"] == REVISION.kind and get_routing_state(target) != routing_state:
        metadata["labels"] = {keys.ROUTING_STATE: routing_state}
        annotations[keys.ROUTING_STATE_MODIFIED] = format_timestamp(state.now)
    if annotations:
        patch = Patch(ref_of(target), {"metadata": metadata}, version=version_of(target))
        state.patches.append(patch)
