"""Name the gateways whose pods a controller without Prometheus reads.

Only the installation's settings and ConfigMaps name them, so a tenant cannot choose an address.
A Service that does not exist is skipped later, so each list has all of the usual ones.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ingressctl.api import dns
from ingressctl.api.formats.proxy_stats import Gateway
from ingressctl.api.formats.request_metrics import Proxy, Series
from ingressctl.api.knative import istio_config
from ingressctl.core.routing import knative_hosts
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_KOURIER_NAMESPACES = ("kourier-system", "knative-serving-ingress")
"""Those of Kourier's manifest and of OpenShift. Knative's operator uses Knative's own."""


def list_gateways(scope: ServiceScope, series: Sequence[Series]) -> tuple[Gateway, ...]:
    """Return the gateways that have these series, or none if Prometheus is to be asked."""
    if not scope.reader.settings.lacks_prometheus:
        return ()
    proxies = dict.fromkeys(item.proxy for item in series if item.proxy)
    found = (
        Gateway(proxy, namespace, name)
        for proxy in proxies
        for namespace, _, name in (item.partition("/") for item in _list_services(scope, proxy))
        if not (dns.label_fault(namespace) or dns.label_fault(name))
    )
    return tuple(dict.fromkeys(found))


def _list_services(scope: ServiceScope, proxy: Proxy) -> Iterator[str]:
    settings = scope.reader.settings
    if proxy == "built-in":
        yield settings.gateway_service
    elif settings.rollout_gateways:
        yield from settings.rollout_gateways
    elif proxy == "kourier":
        namespaces = (*_KOURIER_NAMESPACES, settings.knative_namespace)
        yield from (f"{namespace}/kourier-internal" for namespace in namespaces)
    else:
        yield from _list_istio_services(scope)


def _list_istio_services(scope: ServiceScope) -> Iterator[str]:
    settings = scope.reader.settings
    data = dict(knative_hosts.read_config_pairs(istio_config.NAME, scope.reader))
    config = istio_config.parse(data, settings.knative_namespace, settings.cluster_domain)
    hosts = [gateway.host for gateway in (*config.external, *config.local)]
    if scope.is_standard:
        ingress = scope.load_ingress()
        hosts.append(ingress.localGatewayService)
        yield f"{ingress.kserveIngressGateway}-istio"  # Istio creates it for such a Gateway
    for host in hosts:
        name, namespace, *_ = f"{host}.".split(".")
        yield f"{namespace}/{name}"
