"""The `contour` provider."""

from collections.abc import Iterable, Iterator
from types import MappingProxyType

from ingressctl.api.formats import request_metrics
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref
from ingressctl.core import emitting
from ingressctl.core.backend_metrics import NamedMeter
from ingressctl.core.control_annotations import is_external
from ingressctl.core.kinds import HTTP_PROXY, KNATIVE_INGRESS, SERVICE
from ingressctl.core.lowering import Limits, lower
from ingressctl.core.model import Route
from ingressctl.core.provider import (
    BASIC,
    EXTENDED,
    HEADER_EDITS,
    REFUSALS,
    Capability,
    ProviderOutput,
    Readiness,
    Traits,
    concat_outputs,
    empty_output,
    get_traits,
    reject_routes,
)
from ingressctl.core.provider_support import installed
from ingressctl.core.provider_support.extensions import Extensions
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import Table
from ingressctl.providers.contour import emit, forwarding, lowering, read, status
from ingressctl.providers.contour.route_format import EndpointProbeFormat, HttpProxyFormat


def _build_alias(route: Route) -> Raw:
    """Build the alias Service with port 80 declared.

    A DomainMapping routes to the alias, and Contour rejects a port that a Service lacks.
    """
    alias = alias_service.build(route)
    port = {"name": "http2", "port": 80, "targetPort": 80, "appProtocol": "kubernetes.io/h2c"}
    return {**alias, "spec": {**alias["spec"], "ports": [{**port, "protocol": "TCP"}]}}


class Contour(Extensions):
    """A provider that writes one root HTTPProxy per host.

    It offers no path rewrites, because those serve a host that all namespaces share, and Contour
    allows only one root per host.
    """

    name = lowering.PROVIDER
    kinds: tuple[Kind, ...] = (HTTP_PROXY, SERVICE)
    route_formats = MappingProxyType(
        {HTTP_PROXY: HttpProxyFormat(), KNATIVE_INGRESS: EndpointProbeFormat()}
    )
    traits = Traits(
        route_api="HTTPProxy",
        forwards_to_hop=True,
        access_resources="Contour's HTTPProxy fields jwtProviders, authorization and "
        "rateLimitPolicy",
        unset_timeout="not set; Contour's default of 15s applies",
        check_routes=True,
        check_requires=HTTP_PROXY,
        route_certificates=True,
    )
    capabilities: frozenset[Capability] = (BASIC | EXTENDED | HEADER_EDITS | REFUSALS) - {
        "path-rewrite",
        "regex-rewrite",
        "external-target",
        "mesh",
        "append-headers",
    }

    meter = NamedMeter(request_metrics.select_contour_service)

    _limits = Limits(name, capabilities)

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Return each route's HTTPProxies and, if it has an alias, its Service."""
        if not routes:
            return empty_output()
        owner = routes[0].owner
        lowered, findings = self._lower(routes, reads)
        if host := _find_repeated_host(lowered):
            message = (
                f"several components have the host {host}; Contour allows one HTTPProxy per host"
            )
            return reject_routes(owner, message)
        if service := forwarding.find_unreachable(lowered, reads):
            return reject_routes(owner, f"an HTTPProxy cannot reach {service} in another namespace")
        try:
            proxies = [proxy for route in lowered for proxy in emit.build_proxies(route, reads)]
        except ConfigError as error:
            return ProviderOutput(owner, failure=str(error), failure_reason="InvalidConfiguration")
        aliases = (_build_alias(route) for route in routes if route.alias)
        losses = (*findings, *self._report_losses(lowered, reads))
        roots, shared = forwarding.delegate(proxies, reads)
        return ProviderOutput(
            owner, (*roots, *aliases), findings=tuple(dict.fromkeys(losses)), shared=shared
        )

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Concatenate the outputs, since owners share no objects."""
        return concat_outputs(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        """Build a route table from HTTPProxies."""
        return read.build_table(objects, reader=reads)

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        """Return the first problem in the status of the route's HTTPProxies, or ready."""
        for host in self._lower((route,), reads)[0][0].hosts():
            proxy = reads.get(
                Ref(*HTTP_PROXY, route.ref.namespace, emit.get_object_name(route, host))
            )
            if reads.assumes_ready(route.owner.ref) and not (proxy and status.is_reported(proxy)):
                continue
            verdict = status.MISSING if proxy is None else status.check_readiness(proxy)
            if not verdict.ready:
                return verdict
        return Readiness.accepted()

    def _lower(
        self, routes: tuple[Route, ...], reader: Reader
    ) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
        domain = reader.settings.cluster_domain
        local = tuple(lowering.use_placeholder_services(route, domain) for route in routes)
        return lower(local, self._limits)

    def _report_losses(self, routes: tuple[Route, ...], reader: Reader) -> Iterator[Finding]:
        for route in routes:
            yield from lowering.report_losses(route)
        if is_external(reader.get(routes[0].owner.ref) or {}):
            other = installed.suggest_providers(
                lambda provider: get_traits(provider).route_api in ("VirtualService", "HTTPRoute")
            )
            remedy = f"set the weights in spec.canary, or {other}"
            yield emitting.loss(routes[0], self.name, "externally managed weights", remedy)


def _find_repeated_host(routes: tuple[Route, ...]) -> str:
    seen: set[tuple[str, str]] = set()
    for host in (host for route in routes for host in route.hosts()):
        if (host.name, host.reach) in seen:
            return host.name
        seen.add((host.name, host.reach))
    return ""
