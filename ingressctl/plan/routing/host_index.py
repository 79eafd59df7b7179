"""Index routing objects by host, so that a lookup parses only the relevant ones.

An object can affect a request only if it lists the host, a matching wildcard, or no host. Objects
of unknown kinds match every host.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import (
    GRPC_ROUTE,
    HTTP_PROXY,
    HTTP_ROUTE,
    INGRESS,
    SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.snapshot import Kind
from ingressctl.core.table import patterns
from ingressctl.providers.ingress.nginx_annotations import SERVER_ALIAS

ANY_HOST = "*"


class HostIndex:
    """One provider's objects, indexed by host pattern."""

    __slots__ = ("_by_host", "_has_wildcards", "objects")

    def __init__(self, objects: Iterable[Raw], *, cluster_domain: str) -> None:
        self._by_host: dict[str, dict[Ref, Raw]] = {}
        self.objects = tuple(objects)
        for obj in self.objects:
            ref = ref_of(obj)
            for host in list_host_patterns(obj, ref, cluster_domain):
                self._by_host.setdefault(host, {})[ref] = obj
        self._has_wildcards = any(host.startswith("*") for host in self._by_host)

    def find(self, host: str) -> dict[Ref, Raw]:
        """Return the objects that may affect a lowercase host without a port."""
        found: dict[Ref, Raw] = {}
        for pattern in patterns(host) if self._has_wildcards else (host,):
            found |= self._by_host.get(pattern, {})
        return found

    def count_wildcards(self, host: str) -> int:
        """Return how many of a host's objects affect other hosts too."""
        if not self._has_wildcards:
            return 0
        return sum(
            len(self._by_host.get(pattern, ())) for pattern in patterns(host) if pattern != host
        )


def list_host_patterns(obj: Raw, ref: Ref, cluster_domain: str) -> Iterator[str]:
    """Yield an object's host patterns, including their short in-cluster forms."""
    names = _HOSTS.get((ref.group, ref.kind), _list_any_host)(obj.get("spec") or {})
    if SERVER_ALIAS in annotations_of(obj):
        yield ANY_HOST
    for name in names:
        host = str(name).lower()
        yield from naming.with_short_forms(host, cluster_domain)
        if host.endswith(".svc"):
            yield from naming.with_short_forms(f"{host}.{cluster_domain}", cluster_domain)
        if "." not in host and host != ANY_HOST:
            full = naming.internal_host(host, ref.namespace, cluster_domain)
            yield from naming.with_short_forms(full, cluster_domain)


def _list_any_host(_: Mapping[str, Any]) -> Iterator[str]:
    yield ANY_HOST


def _list_virtual_service_hosts(spec: Mapping[str, Any]) -> Iterator[str]:
    yield from spec.get("hosts") or ()


def _list_http_route_hosts(spec: Mapping[str, Any]) -> Iterator[str]:
    parents: Iterable[Raw] = spec.get("parentRefs") or ({},)
    for parent in parents:
        if parent.get("kind") != "Service":
            yield from spec.get("hostnames") or (ANY_HOST,)
        elif namespace := parent.get("namespace"):
            yield f"{parent.get('name')}.{namespace}.svc"
        else:
            yield str(parent.get("name"))


def _list_ingress_hosts(spec: Mapping[str, Any]) -> Iterator[str]:
    yield from (rule.get("host") or ANY_HOST for rule in spec.get("rules") or ())
    if spec.get("defaultBackend"):
        yield ANY_HOST


def _list_http_proxy_hosts(spec: Mapping[str, Any]) -> Iterator[str]:
    """Yield an HTTPProxy's host, or any host if it has none, since any root may include it."""
    yield (spec.get("virtualhost") or {}).get("fqdn") or ANY_HOST


_HOSTS: Mapping[Kind, Callable[[Mapping[str, Any]], Iterator[str]]] = {
    VIRTUAL_SERVICE: _list_virtual_service_hosts,
    HTTP_ROUTE: _list_http_route_hosts,
    GRPC_ROUTE: _list_http_route_hosts,
    INGRESS: _list_ingress_hosts,
    HTTP_PROXY: _list_http_proxy_hosts,
    SERVICE: lambda _: iter(()),
}
