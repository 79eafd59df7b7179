"""Convert xDS resources to the lowerCamelCase JSON that cases assert on.

Cases select a Cluster, RouteConfiguration, VirtualHost or Route by name or host. Upstream HTTP/2 is
always exposed as `http2ProtocolOptions`.
"""

from collections.abc import Iterable, Iterator
from typing import Any

from google.protobuf import json_format

from ingressctl.core.model import Route
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy import config_dump, names, snapshot
from ingressctl.providers.envoy.upstream import service_discovery

NamedResource = tuple[str, tuple[str, ...], Any]
"""Kind, the names that select it, and the JSON."""


def resources(routes: Iterable[Route], world: Snapshot) -> Iterator[NamedResource]:
    """Yield every selectable resource generated for these routes."""
    encoded = snapshot.build_resources(
        routes, facts=service_discovery.EndpointSliceResolver.of(world)
    )
    for (kind, name), raw in sorted(encoded.items()):
        body = json_format.MessageToDict(config_dump.MESSAGES[kind].FromString(raw))
        if kind == names.CLUSTER:
            yield "Cluster", (name, _strip_port(name)), _normalize_cluster(body)
        if kind == names.ROUTES:
            yield "RouteConfiguration", (name, name.partition("/")[0]), body
            yield from _iter_hosts_and_routes(body)


def _strip_port(cluster: str) -> str:
    """Return ``namespace/name`` from the name of a Service's cluster."""
    return cluster.partition(":")[0]


def _normalize_cluster(body: dict[str, Any]) -> dict[str, Any]:
    for options in (body.get("typedExtensionProtocolOptions") or {}).values():
        explicit = options.get("explicitHttpConfig") or {}
        if "http2ProtocolOptions" in explicit:
            return body | {"http2ProtocolOptions": explicit["http2ProtocolOptions"]}
    return body


def _iter_hosts_and_routes(table: dict[str, Any]) -> Iterator[NamedResource]:
    for virtual_host in table.get("virtualHosts") or ():
        hosts = tuple(map(str, virtual_host.get("domains") or ()))
        virtual_host["routes"] = [
            route
            for route in virtual_host.get("routes") or ()
            if not (_is_probe(route) or _is_upload(route))
        ]
        yield "VirtualHost", (str(virtual_host.get("name")), *hosts), virtual_host
        for route in virtual_host.get("routes") or ():
            yield "Route", (str(route.get("name")), str(virtual_host.get("name")), *hosts), route


def _is_upload(route: dict[str, Any]) -> bool:
    return "priority" in route.get("route", {})


def _is_probe(route: dict[str, Any]) -> bool:
    """Cases describe the routes for user requests, without their copies for Knative's probes."""
    headers = (route.get("match") or {}).get("headers") or ()
    return any(header["name"].lower() == "k-network-hash" for header in headers)
