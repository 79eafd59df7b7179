"""Keep a stale backend while a caller may still send requests to it.

A caller uses the Services that its stored objects name. While an earlier version of it is serving,
it may also use any address that it was given before. The planner adds the service's own routes to
this rule, in `reconcile.writes.usage`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import NamedTuple

from ingressctl.api.annotations.keys import GRAPH_CHECKSUM
from ingressctl.api.formats import urls
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw, annotations_of, kind_of, labels_of, owner_of, ref_of
from ingressctl.core import waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.route_format import parse_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, stored_routes, workload_progress
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import COMPONENT_LABEL
from ingressctl.sources.kserve.inferenceservice.workloads import callers

_WORKLOADS = (DEPLOYMENT, KNATIVE_SERVICE)
_URL_HOST = re.compile(r"https?://([\w.-]+)")
"""Finds `iris.ml` in a graph's ``"serviceUrl": "http://iris.ml:8080/v1"``."""


class _RunningCaller(NamedTuple):
    """The Services that a caller's newest version calls, and whether an earlier one may serve."""

    services: set[str]
    is_updating: bool
    former_components: tuple[str, ...] = ("predictor", "transformer")
    """The components whose addresses an earlier version may have had."""
    is_known: bool = True
    """False for a graph whose spec does not call this service, although it may have."""


def list_used(scope: ServiceScope, stale: Iterable[Raw], now: datetime) -> set[str]:
    """Return the names of the stale objects that a caller or the published address still needs."""
    components = {ref_of(obj).name: labels_of(obj).get(COMPONENT_LABEL) for obj in stale}
    if not components:
        return set()
    # Unknown clients use the published address.
    address = get_mapping(scope.service.status, "address").get("url")
    used = _parse_services([urls.get_host(str(address or ""))], scope)
    canaries = {name for name in components if _is_canary(name, scope)}
    # A caller uses its current targets, and during its update also those that it may have had.
    for caller in _list_running_callers(scope, components, now):
        used |= caller.services
        if not caller.is_updating:
            continue
        former = {name for name in components if components[name] in caller.former_components}
        # A canary was an address only if it was once the predictor. That is too unlikely to wait
        # for without a limit, as is a call from an unrelated graph.
        if not has_timed_out(scope, now):
            used |= former
        elif caller.is_known:
            used |= former - canaries
    return used.intersection(components)


def has_timed_out(scope: ServiceScope, now: datetime) -> bool:
    """Return whether stale objects have been waiting for longer than a handover may take."""
    since = conditions.get_unsettled_since(scope.service.status)
    return since is not None and not waits.wait(waits.HANDOVER_SECONDS, since, scope.reader, now)


def _is_canary(name: str, scope: ServiceScope) -> bool:
    return any(name == f"{scope.service.name}-{tag}-predictor" for tag in scope.stored_canaries)


def _list_running_callers(
    scope: ServiceScope, stale: Iterable[str], now: datetime
) -> Iterator[_RunningCaller]:
    service, reader = scope.service, scope.reader
    # A removed transformer or explainer calls the predictor for as long as it exists.
    for workload in _list_workloads(reader.owned(service.owner)):
        if labels_of(workload).get(COMPONENT_LABEL) in ("transformer", "explainer"):
            hosts = map(callers.read_predictor_host, _list_containers(workload))
            is_updating = _is_updating(workload, reader, now)
            yield _RunningCaller(_parse_services(hosts, scope), is_updating, ("predictor",))
    # Any other graph that is being updated may have called the service before its edit.
    names = (service.object_name(service.entry), *stale)
    known = {caller.ref for name in names for caller in callers.list_callers(service, name, reader)}
    for graph in callers.list_graphs(service.namespace, reader):
        if ref_of(graph) in known or not _is_settled(graph, reader, now):
            yield _read_router(graph, scope, now)._replace(is_known=ref_of(graph) in known)
    # A DomainMapping calls the service through its KIngress.
    known_names = {ref.name for ref in known}
    for ingress in callers.list_mapping_ingresses(service.namespace, reader):
        is_updating = _is_reloading(ingress, reader, now)
        is_known = ref_of(ingress).name in known_names
        yield _RunningCaller(callers.list_backend_names(ingress), is_updating, is_known=is_known)


def _read_router(graph: Raw, scope: ServiceScope, now: datetime) -> _RunningCaller:
    """Read a graph's resolved steps from its ConfigMap, or from the router's arguments."""
    owned = scope.reader.owned(owner_of(graph))
    routers = _list_workloads(owned)
    config_maps = [obj for obj in owned if kind_of(obj) == CONFIG_MAP]
    texts = [str(obj.get("data")) for obj in config_maps]
    texts += (str(item.get("args")) for router in routers for item in _list_containers(router))
    # The ConfigMap is written first, so the routers may not have begun to update yet.
    checksums = {annotations_of(obj).get(GRAPH_CHECKSUM) for obj in config_maps}
    is_updating = any(
        _is_updating(router, scope.reader, now)
        or not checksums <= {annotations_of(_get_template(router)).get(GRAPH_CHECKSUM)}
        for router in routers
    )
    return _RunningCaller(_parse_services(_URL_HOST.findall(" ".join(texts)), scope), is_updating)


def _is_settled(graph: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether a graph's routers have all been following its spec for the settle time."""
    ready = conditions.get_condition(get_mapping(graph, "status"), "Ready")
    if ready.get("status") != "True" or not workload_progress.is_observed(graph):
        return False
    return not waits.wait_for_settling(
        parse_timestamp(ready.get("lastTransitionTime")), reader, now
    )


def _is_updating(workload: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether pods of an earlier template may still serve.

    They do so for a moment after the status has stopped counting them.
    """
    if workload_progress.may_serve_earlier_template(workload):
        return True
    return waits.wait_for_settling(workload_progress.get_finish_time(workload), reader, now)


def _is_reloading(ingress: Raw, reader: Reader, now: datetime) -> bool:
    """Return whether a gateway may still serve an earlier version of a KIngress.

    Ready is not enough: a probe shows which route is loaded only if it ends at a revision.
    A KIngress that was never edited has no earlier version, and may stay unready for good.
    """
    is_edited = ingresses.get_generation(ingress) != 1
    if is_edited and not ingresses.is_ready(ingress):
        return True
    if waits.wait_for_settling(managed_fields.get_last_status_time(ingress), reader, now):
        return True
    return waits.wait_for_gateways(
        stored_routes.list_objects(owner_of(ingress), reader), reader, now
    )


def _list_workloads(objects: Iterable[Raw]) -> list[Raw]:
    return [obj for obj in objects if kind_of(obj) in _WORKLOADS]


def _get_template(workload: Raw) -> Raw:
    return get_mapping(workload.get("spec"), "template")


def _list_containers(workload: Raw) -> list[Raw]:
    return list_items(_get_template(workload).get("spec"), "containers")


def _parse_services(hosts: Iterable[str], scope: ServiceScope) -> set[str]:
    """Return the names of the Services in this namespace to which the hosts lead."""
    namespace = scope.service.namespace
    services = (parse_service(host, namespace) for host in hosts if host)
    return {ref.name for ref in services if ref.namespace == namespace}
