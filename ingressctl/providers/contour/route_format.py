"""Read a stored HTTPProxy, or the child KIngress that preloads its backends."""

from collections.abc import Iterator, Set
from datetime import datetime
from itertools import filterfalse

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming, waits
from ingressctl.core.kinds import SERVICE
from ingressctl.core.route_format import Backend, RouteFormat, is_generation_observed, is_tag_match
from ingressctl.core.routing.stages import Stage
from ingressctl.core.snapshot import Reader
from ingressctl.providers.contour import forwarding, status, warming
from ingressctl.providers.contour.http_proxy import read_headers


class HttpProxyFormat(RouteFormat):
    """The format of Contour's HTTPProxy. It has one host, so no host is ever removed from it."""

    def list_hosts(self, obj: Raw) -> tuple[str, ...]:
        """Return the host of a root proxy."""
        host = get_mapping(obj.get("spec"), "virtualhost").get("fqdn")
        return (str(host),) if host else ()

    def serves_https(self, obj: Raw, host: str, reader: Reader) -> bool:
        """Return whether the virtual host has a certificate."""
        return "tls" in get_mapping(obj.get("spec"), "virtualhost")

    def list_public_hosts(self, obj: Raw, cluster_domain: str) -> set[str]:
        """Return the public hosts, without the short forms of in-cluster names.

        Each short form has an HTTPProxy of its own.
        """
        namespace, hosts = ref_of(obj).namespace, self.list_hosts(obj)
        full = (
            naming.internal_host(service_hosts.get_name(host), namespace, cluster_domain)
            for host in hosts
        )
        return naming.select_public((*hosts, *full), cluster_domain)

    def list_backends(self, obj: Raw) -> Iterator[Backend]:
        """Yield the services of active routes, and the second hop if the object includes it."""
        namespace, hosts = ref_of(obj).namespace, self.list_hosts(obj)
        for include in _iter_active(obj, "includes"):
            if name := forwarding.find_service_name(include):
                service = Ref(*SERVICE, include.get("namespace") or namespace, name)
                yield Backend(service, hosts=hosts)
        for route in _iter_active(obj, "routes"):
            for item in list_items(route, "services"):
                weight = None if item.get("mirror") else item.get("weight")
                headers = (*read_headers(route), *read_headers(item))
                yield Backend(
                    Ref(*SERVICE, namespace, str(item.get("name"))), weight, headers, hosts
                )

    def remove_tags(self, spec: Raw, tags: Set[str], hosts: Set[str] | None) -> Raw:
        """Remove the active routes that have a condition for one of the tags."""
        routes = list_items(spec, "routes")
        kept = [
            route
            for route in routes
            if warming.is_inactive(route) or not _has_tag_match(route, tags)
        ]
        return spec if kept == routes else {**spec, "routes": kept}

    def remove_backends(self, obj: Raw, names: Set[str], hosts: Set[str]) -> Raw | None:
        """Remove the active routes that lead there."""
        spec = get_mapping(obj, "spec")
        routes = list_items(spec, "routes")
        kept = [route for route in routes if not self.rule_leads_to(obj, "routes", route, names)]
        if kept == routes:
            return spec
        return {**spec, "routes": kept} if kept else None

    def is_status_current(self, obj: Raw) -> bool | None:
        """Read the generation of the Valid condition."""
        return is_generation_observed(obj, list_items(obj.get("status"), "conditions"))

    def stage(self, desired: Raw, stored: Raw, reader: Reader, now: datetime | None) -> Stage:
        """Load new backends first. KServe's comparison would miss that an include is removed."""
        if now and status.is_reported(stored) and reader.is_enabled(Switch.EXACT_ROUTE_UPDATES):
            is_loading = waits.compute_load(stored, self.is_status_current(stored), now)
            return warming.stage(desired, stored, is_loaded=not is_loading)
        return Stage(desired)


class EndpointProbeFormat(RouteFormat):
    """The format of the child KIngress that `knative.endpoint_probe` builds."""

    def is_exposed(self, obj: Raw, cluster_domain: str) -> bool:
        """Return whether any rule is public. A probe host has the same name at either gateway."""
        return not ingresses.has_only_local_rules(obj)


def _has_tag_match(route: Raw, tags: Set[str]) -> bool:
    headers = (get_mapping(condition, "header") for condition in list_items(route, "conditions"))
    return any(is_tag_match(header.get("name"), header.get("exact"), tags) for header in headers)


def _iter_active(obj: Raw, field: str) -> Iterator[Raw]:
    return filterfalse(warming.is_inactive, list_items(obj.get("spec"), field))
