"""Keep a stale backend or tag while a caller may still send requests to it.

The callers of an InferenceService are its transformer and explainer, the routers of graphs, and the
KIngresses of DomainMappings. A caller uses the Services that its stored objects name. While an
earlier version of it is serving, it may also use any address that it was given before.

The planner applies the same rule to the service's own routes, in `reconcile.writes.usage`.

A caller that is being updated counts until its old pods have gone, however long that takes. There
are two exceptions, both after `HANDOVER_SECONDS`. A removed tag or canary is deleted if a pod of
the caller or of the service lacks room, since it may occupy that room. It is also deleted if the
caller is a graph that no longer names the service, and whose update has passed its progress
deadline.
"""

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime
from itertools import chain
from typing import NamedTuple

from ingressctl.api import calls, service_hosts
from ingressctl.api.annotations.keys import GRAPH_CHECKSUM
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.network import urls
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS
from ingressctl.api.observed_generation import get_generation, is_outdated
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, kind_of, labels_of, owner_of, ref_of
from ingressctl.core import waits
from ingressctl.core.calls import backends, callers
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, INFERENCE_GRAPH, KNATIVE_SERVICE, POD
from ingressctl.core.results.outcome import Child
from ingressctl.core.routing import removed_tags
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, stored_routes, workload_progress
from ingressctl.sources.kserve.inferenceservice.alias import stored_alias
from ingressctl.sources.kserve.inferenceservice.podspec import pods
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import COMPONENT_LABEL
from ingressctl.sources.kserve.pods import pod_health

_WORKLOADS = (DEPLOYMENT, KNATIVE_SERVICE)


class _StaleService(NamedTuple):
    """A Service that the spec no longer needs."""

    component: str | None
    is_default: bool
    """Whether the controller gives it to callers, unlike the address of a canary or a tag."""


class _RunningCaller(NamedTuple):
    """The Services that a caller's newest version calls, and whether an earlier one may serve."""

    services: set[str]
    is_updating: bool
    objects: list[Raw]
    """Its stored objects, whose timestamps show when the update last made progress."""
    former_components: tuple[str, ...] = ("predictor", "transformer")
    """The components whose addresses an earlier version may have had."""
    is_declared: bool = True
    """Whether its current spec calls this service. If not, an earlier spec still may have."""


def list_used(scope: ServiceScope, stale: Iterable[Raw], now: datetime) -> set[str]:
    """Return the names of the stale objects that a caller or the published address still needs."""
    addresses: dict[str, _StaleService] = {}
    tag_owners: dict[str, str] = {}
    for obj in stale:
        name, component = ref_of(obj).name, labels_of(obj).get(COMPONENT_LABEL)
        addresses[name] = _StaleService(component, is_default=not _is_canary(name, scope))
        for tag_name in removed_tags.find({}, obj, scope.reader):
            addresses[tag_name] = _StaleService(component, is_default=False)
            tag_owners[tag_name] = name
    if not addresses:
        return set()
    used = _select_used(scope, addresses, now, is_handover=not has_timed_out(scope, now))
    # A tag that is in use keeps the Knative Service that defines it.
    return {tag_owners.get(name, name) for name in used}


def list_called_canaries(scope: ServiceScope, names: set[str], now: datetime) -> set[str]:
    """Return those of the canaries' Services that a caller names, or may just have stopped naming.

    KServe takes a held canary's pods from the predictor's, so only a recent update counts.
    """
    used: set[str] = set()
    for caller in _list_running_callers(scope, names, now) if names else ():
        is_moving = caller.is_updating and _is_recent(caller, scope.reader, now)
        used |= names if is_moving else caller.services
    return used & names


def keep_called_tags(scope: ServiceScope, child: Child, now: datetime) -> Child:
    """Return a desired Knative Service with the removed tags whose hosts a caller still needs."""
    stored = scope.reader.get(child.ref) if child.ref.group_kind == KNATIVE_SERVICE else None
    if stored is None:
        return child
    removed = removed_tags.find(child.body, stored, scope.reader)
    address = _StaleService(labels_of(stored).get(COMPONENT_LABEL), is_default=False)
    used = _select_used(scope, dict.fromkeys(removed, address), now)
    targets = (target for name, target in removed.items() if name in used)
    return replace(child, body=removed_tags.keep(child.body, targets))


def has_timed_out(scope: ServiceScope, now: datetime) -> bool:
    """Return whether stale objects have been waiting for longer than a handover may take."""
    since = conditions.get_unsettled_since(scope.service.status)
    return since is not None and not waits.wait(waits.HANDOVER_SECONDS, since, scope.reader, now)


def _select_used(
    scope: ServiceScope,
    stale: Mapping[str, _StaleService],
    now: datetime,
    *,
    is_handover: bool = False,
) -> set[str]:
    """Return the names of the stale Services to which a request may still be sent.

    `is_handover` means that the service's own wait for its callers has not timed out yet.
    """
    if not stale:
        return set()
    # Unknown clients use the published address.
    published = get_mapping(scope.service.status, "address").get("url")
    address = service_hosts.resolve(urls.get_host(str(published or "")), scope.service.namespace)
    used = {address.name} if address else set()
    # So do those of an alias that falls back, and DNS caches outlast its move.
    used.add(service_hosts.get_name(stored_alias.read_target(scope.service, scope.reader)))
    moved = stored_alias.read_move_time(scope.service, scope.reader)
    if waits.wait(waits.DNS_SECONDS, moved, scope.reader, now):
        used |= {name for name in stale if stale[name].component == "predictor"}
    # A caller uses its current targets, and during its update also those that it may have had.
    for caller in _list_running_callers(scope, stale, now):
        used |= caller.services
        if not caller.is_updating:
            continue
        former = {name for name in stale if stale[name].component in caller.former_components}
        if is_handover or _is_recent(caller, scope.reader, now) or _can_wait(scope, caller):
            used |= former
        elif caller.is_declared:
            used |= {name for name in former if stale[name].is_default}
    return used.intersection(stale)


def _can_wait(scope: ServiceScope, caller: _RunningCaller) -> bool:
    """Return whether to keep waiting for an update that may lack capacity, or never end.

    The stale pods may be what takes that capacity. A graph that is not known to have called the
    service counts only until its update has failed.
    """
    if not caller.is_declared and any(map(workload_progress.has_failed, caller.objects)):
        return False
    own = _list_workloads(scope.reader.owned(scope.service.owner))
    return not lacks_room(scope, (*caller.objects, *own))


def lacks_room(scope: ServiceScope, workloads: Iterable[Raw]) -> bool:
    """Return whether a quota or the nodes have no capacity for a pod of these workloads."""
    for workload in workloads:
        name = ref_of(workload).name
        labels = (
            {"app": f"isvc.{name}"} if kind_of(workload) == DEPLOYMENT else {keys.SERVICE: name}
        )
        health = pod_health.observe(scope.reader.list(POD, scope.service.namespace, labels))
        shortage = pod_health.find_deployment_shortage(health, get_mapping(workload, "status"))
        if shortage and shortage.lacks_room:
            return True
    return False


def _is_recent(caller: _RunningCaller, reader: Reader, now: datetime) -> bool:
    """Return whether a caller has changed within the time that a handover may take."""
    times = (
        *map(managed_fields.get_last_write_time, caller.objects),
        *map(workload_progress.get_finish_time, caller.objects),
    )
    latest = max(filter(None, times), default=None)
    return bool(waits.wait(waits.HANDOVER_SECONDS, latest, reader, now))


def _is_canary(name: str, scope: ServiceScope) -> bool:
    return backends.get_variant(scope.service.raw, name) in scope.stored_canaries


def _list_running_callers(
    scope: ServiceScope, stale: Iterable[str], now: datetime
) -> Iterator[_RunningCaller]:
    service, reader = scope.service, scope.reader
    names = (service.object_name(service.entry), *stale)
    found = [call for name in names for call in callers.list_callers(service, name, reader)]
    declared = {call.ref for call in found}

    # A removed transformer or explainer calls the predictor for as long as it exists.
    others = dict.fromkeys(call.ref for call in found if call.is_component)
    for owner in (service.raw, *(reader.get(ref) for ref in others if ref != service.ref)):
        for workload in _list_workloads(reader.owned(owner_of(owner))) if owner else ():
            if labels_of(workload).get(COMPONENT_LABEL) in OPTIONAL_COMPONENTS:
                services = _list_called([workload], service.namespace)
                is_updating = waits.wait_for_update(workload, reader, now)
                yield _RunningCaller(services, is_updating, [workload], ("predictor",))

    # A graph that is being updated may have called the service before its edit.
    is_installed = INFERENCE_GRAPH not in reader.settings.absent
    local = map(ref_of, reader.list(INFERENCE_GRAPH, service.namespace) if is_installed else ())
    for ref in dict.fromkeys((*local, *(call.ref for call in found if call.kind == "graph"))):
        graph = reader.get(ref)
        if graph and (ref in declared or not _is_settled(graph, reader, now)):
            yield _read_router(graph, scope, now)._replace(is_declared=ref in declared)

    # A DomainMapping calls the service through its KIngress, which has the same name.
    declared_names = {ref.name for ref in declared}
    labels = {keys.DOMAIN_MAPPING_NAMESPACE: service.namespace}
    for ingress in reader.list(ingresses.KIND, service.namespace, labels):
        is_updating = _is_reloading(ingress, reader, now)
        is_declared = ref_of(ingress).name in declared_names
        services = _list_called([ingress], service.namespace)
        yield _RunningCaller(services, is_updating, [ingress], is_declared=is_declared)


def is_router_moving(graph: Raw, name: str, reader: Reader) -> bool:
    """Return whether a graph has a router that may not call the named Service yet."""
    routers, config_maps = _list_router_parts(graph, reader)
    is_named = name in _list_called((*routers, *config_maps), ref_of(graph).namespace)
    return any(
        not (is_named and _has_current_graph(router, config_maps))
        or workload_progress.may_serve_earlier_template(router)
        for router in routers
    )


def _list_router_parts(graph: Raw, reader: Reader) -> tuple[list[Raw], list[Raw]]:
    """Return a graph's routers and its ConfigMaps."""
    owned = reader.owned(owner_of(graph))
    return _list_workloads(owned), [obj for obj in owned if kind_of(obj) == CONFIG_MAP]


def has_earlier_routers(graph: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether a router of an earlier version of the graph may still serve.

    The ConfigMap is written first, so the routers may not have begun to update yet.
    """
    routers, config_maps = _list_router_parts(graph, reader)
    return any(
        (get_generation(router) != 1 and waits.wait_for_update(router, reader, now))
        or not _has_current_graph(router, config_maps)
        for router in routers
    )


def have_routers_reloaded(graph: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether all routers, even those of an earlier template, have the stored graph.

    A router reloads a mounted graph, so that also holds while an update is stuck.
    """
    if _is_settled(graph, reader, now):
        return True
    times = list(map(managed_fields.get_last_write_time, _list_router_parts(graph, reader)[1]))
    return bool(times) and all(
        time and not waits.wait(waits.MOUNT_SECONDS, time, reader, now) for time in times
    )


def _read_router(graph: Raw, scope: ServiceScope, now: datetime) -> _RunningCaller:
    objects = list(chain(*_list_router_parts(graph, scope.reader)))
    is_updating = has_earlier_routers(graph, scope.reader, now)
    return _RunningCaller(_list_called(objects, scope.service.namespace), is_updating, objects)


def _has_current_graph(router: Raw, config_maps: Iterable[Raw]) -> bool:
    """Return whether a router's pod template has the checksum of the graph in the ConfigMap."""
    checksum = annotations_of(pods.get_template(router)).get(GRAPH_CHECKSUM)
    return all(annotations_of(obj).get(GRAPH_CHECKSUM) == checksum for obj in config_maps)


def _is_settled(graph: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether a graph's routers have all been serving its spec for the settle time."""
    ready = conditions.get_condition(get_mapping(graph, "status"), "Ready")
    if ready.get("status") != "True" or is_outdated(graph):
        return False
    return not waits.wait_for_settling(
        parse_timestamp(ready.get("lastTransitionTime")), reader, now
    )


def _is_reloading(ingress: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether a gateway may still serve an earlier version of a KIngress.

    Ready is not enough: a probe shows which route is loaded only if it ends at a revision.
    A KIngress that was never edited has no earlier version, and may stay unready for good.
    """
    is_edited = get_generation(ingress) != 1
    if is_edited and not ingresses.is_ready(ingress):
        return True
    if waits.wait_for_settling(managed_fields.get_last_status_time(ingress), reader, now):
        return True
    return waits.wait_for_gateways(
        stored_routes.list_objects(owner_of(ingress), reader), reader, now
    )


def _list_workloads(objects: Iterable[Raw]) -> list[Raw]:
    return [obj for obj in objects if kind_of(obj) in _WORKLOADS]


def _list_called(objects: Iterable[Raw], namespace: str) -> set[str]:
    """Return the names of the namespace's Services that the objects call."""
    targets = (call.target for obj in objects for call in calls.list_calls(obj))
    return {ref.name for ref in targets if ref and ref.namespace == namespace}
