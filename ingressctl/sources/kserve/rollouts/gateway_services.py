"""Name the gateways whose pods a controller without Prometheus reads.

Only the installation's settings, its ConfigMaps and the network layer's status name them. No
namespace is guessed, because its owner would supply the counters of every tenant.

- For Istio in Knative mode, those are the Services that `config-istio` or `config-gateway` names
  for the service. In Standard mode, they are those of the service's public Gateways, and
  `localGatewayService`.
- For Kourier, it is `kourier-internal`, in the namespace that Kourier reports in the KIngress.
"""

from collections.abc import Iterator, Sequence

from ingressctl.api import dns, service_hosts
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.proxy_stats import Gateway
from ingressctl.api.formats.request_metrics import Proxy, Series
from ingressctl.api.knative import ingresses, istio_config
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import GATEWAY, ISTIO_GATEWAY, SERVICE
from ingressctl.core.projections import Bound
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.routing import gateway_services, knative_gateways, knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import gateway_choice, gateways, provider_moves
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_KOURIER_SERVICE = "kourier-internal"
_NAME_OVERRIDE = "gateway.istio.io/name-override"


def list_gateways(
    scope: ServiceScope, series: Sequence[Series], ingress: Raw | None = None
) -> tuple[Gateway, ...]:
    """Return the gateways that have these series, or none if Prometheus is to be asked.

    In Knative mode, `ingress` is the component's KIngress.
    """
    if not scope.reader.settings.lacks_prometheus:
        return ()
    proxies = dict.fromkeys(item.proxy for item in series if item.proxy)
    found = (
        gateway
        for proxy in proxies
        for gateway in _list_for_proxy(scope, proxy, ingress or {})
        if not (dns.label_fault(gateway.namespace) or dns.label_fault(gateway.name))
    )
    return tuple(dict.fromkeys(found))


def _list_for_proxy(scope: ServiceScope, proxy: Proxy, ingress: Raw) -> Iterator[Gateway]:
    settings = scope.reader.settings
    if proxy == "built-in":
        yield _from_name(proxy, settings.gateway_service)
    elif settings.rollout_gateways:
        yield from (_from_name(proxy, name) for name in settings.rollout_gateways)
    elif proxy == "kourier":
        yield _find_kourier(ingress, scope.reader)
    elif scope.is_standard:
        yield from _list_standard(scope)
    else:
        yield from _list_knative(ingress, scope.reader)


def _find_kourier(ingress: Raw, reader: Reader) -> Gateway:
    """Return Kourier's Service, as a KIngress reports it or else in Knative's namespace.

    The latter is where Knative's operator installs it.
    """
    reported = (_from_host("kourier", host) for host in ingresses.list_local_gateway_hosts(ingress))
    default = Gateway("kourier", reader.settings.knative_namespace, _KOURIER_SERVICE)
    return next((item for item in reported if item.name == _KOURIER_SERVICE), default)


def _list_knative(ingress: Raw, reader: Reader) -> Iterator[Gateway]:
    ingress_class = ingresses.get_class(ingress) or knative_gateways.read_default_class(reader)
    if ingress_class == knative_gateways.GATEWAY_API_CLASS:
        listed = knative_gateways.find_for_class(ingress_class, reader)
        for name, host in (*listed.public, *listed.local):
            yield from [_from_host("istio", host)] if host else _list_for_gateway_api(name, reader)
    else:
        config = _load_istio_config(reader).select(labels_of(ingress))
        yield from (_from_host("istio", item.host) for item in (*config.external, *config.local))


def _list_standard(scope: ServiceScope) -> Iterator[Gateway]:
    """Yield the gateways of each provider in use, and the local one."""
    reader, ingress = scope.reader, scope.load_ingress()
    chosen = [
        item.name for item in gateway_choice.select_entries(scope.service.raw, scope.mode, reader)
    ]
    local = _from_host("istio", ingress.localGatewayService)
    for provider in provider_moves.list_in_use(scope.mode, ingress, reader):
        traits = find_traits(provider, reader)
        names = [item.name for item in gateways.select_gateways(ingress, traits)]
        if chosen and provider == provider_moves.select_routed(scope.mode, ingress, reader):
            names = chosen
        for name in names:
            if traits.route_api == "HTTPRoute":
                yield from _list_for_gateway_api(name, reader)
            elif traits.route_api == "VirtualService":
                is_only = len(ingress.gateways) == 1
                yield from _list_for_istio_gateway(name, local, reader, is_only=is_only)
    yield local


def _list_for_gateway_api(name: str, reader: Reader) -> Iterator[Gateway]:
    """Yield the Services in front of a Gateway API Gateway's pods.

    Istio labels the Service that it creates. Otherwise the Gateway's addresses name one.
    """
    namespace, _, name = name.partition("/")
    ref = Ref(*GATEWAY, namespace, name)
    obj = reader.get_manifest(ref) or {}
    addresses = (get_text(item, "value") for item in list_items(obj.get("spec"), "addresses"))
    service = gateway_services.find(ref, reader)
    if service and reader.exists(service.ref):
        yield Gateway("istio", service.ref.namespace, service.ref.name, is_required=True)
    elif hosts := [address for address in addresses if ".svc" in address]:
        yield from (_from_host("istio", host) for host in hosts)
    else:
        default = f"{name}-{get_text(obj, 'spec', 'gatewayClassName') or 'istio'}"
        yield _from_name("istio", f"{namespace}/{annotations_of(obj).get(_NAME_OVERRIDE, default)}")


def _list_for_istio_gateway(
    name: str, local: Gateway, reader: Reader, *, is_only: bool
) -> list[Gateway]:
    """Return the Services in front of an Istio Gateway's pods.

    The Gateway selects pods in any namespace, but only the installation's namespaces are trusted.
    """
    namespace, _, short_name = name.rpartition("/")
    external = _load_istio_config(reader).external
    configured = [_from_host("istio", item.host) for item in external]
    obj = reader.get_manifest(Ref(*ISTIO_GATEWAY, namespace, short_name))
    selector = get_mapping(obj, "spec", "selector")
    trusted = {namespace, local.namespace, *(item.namespace for item in configured)} - {""}
    services = [
        ref
        for item in sorted(trusted)
        if selector
        for ref in _list_fronting(selector, item, reader)
    ]
    if services:
        return [Gateway("istio", service.namespace, service.name) for service in services]
    named = [_from_host("istio", item.host) for item in external if is_only or item.name == name]
    return named or [_from_name("istio", name)]


def _list_fronting(selector: Raw, namespace: str, reader: Reader) -> tuple[Ref, ...]:
    """Return the Services of a namespace that lead only to pods with these labels."""
    find = Bound(_find_fronting, selector)
    return reader.derived(
        (find, namespace), lambda inner: inner.project_all(SERVICE, namespace, find)
    )


def _find_fronting(service: Raw, selector: Raw) -> Ref | None:
    is_fronting = selector.items() <= get_mapping(service, "spec", "selector").items()
    return ref_of(service) if is_fronting else None


def _load_istio_config(reader: Reader) -> istio_config.IstioConfig:
    data = dict(knative_hosts.read_config_pairs(istio_config.NAME, reader))
    return istio_config.parse(
        data, reader.settings.knative_namespace, reader.settings.cluster_domain
    )


def _from_name(proxy: Proxy, service: str) -> Gateway:
    """Return the gateway of a Service ``NAMESPACE/NAME``, which must exist."""
    namespace, _, name = service.partition("/")
    return Gateway(proxy, namespace, name, is_required=True)


def _from_host(proxy: Proxy, host: str) -> Gateway:
    """Return the gateway at a Service's host. If it does not exist, no client can call it."""
    service = service_hosts.parse(host)
    return Gateway(proxy, service.namespace, service.name)
