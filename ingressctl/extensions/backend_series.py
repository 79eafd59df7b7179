"""Find the Prometheus series in which a gateway counts the requests to one backend."""

from collections.abc import Sequence

from ingressctl.api.formats import request_metrics
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.core.backend_metrics import USE_QUERY, Measurement
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import Service
from ingressctl.core.provider_support.extensions import get_extensions
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes
from ingressctl.extensions.kingress import adapter_registry, classes
from ingressctl.extensions.second_hop import envoy_hop, hop_usage

_SERIES_BY_CLASS = {
    ingresses.expand_class("istio"): request_metrics.select_istio_service,
    ingresses.expand_class("kourier"): request_metrics.select_kourier_service,
    ingresses.expand_class("contour"): request_metrics.select_contour_service,
}
"""The network layers whose series depend only on a revision's name, and so need no provider."""


def locate_service(owner: Raw, name: str, provider: str, reader: Reader) -> Measurement:
    """Return the series of a Service to which the owner's own routes lead."""
    routes = stored_routes.list_objects(owner_of(owner), reader)
    return _locate(owner, name, provider, routes, reader)


def locate_revision(owner: Raw, service: Raw, name: str, reader: Reader) -> Measurement:
    """Return the series of a revision of a Knative Service, which may be its own `owner`."""
    ref = ref_of(service)
    try:
        ingress_class = _find_class(service, reader)
    except ConfigError as error:
        return Measurement(problem=str(error), remedy="fix config-network")
    is_offline = reader.settings.ingress_classes is None
    provider = adapter_registry.find_class_translator(ingress_class, reader)
    if is_offline and not reader.exists(Ref(*ingresses.KIND, ref.namespace, ref.name)):
        provider = reader.settings.provider or provider
    controller = reader.settings.controller
    lacks_providers = controller.drives_revisions and not controller.routes.has_providers
    if provider not in reader.providers or lacks_providers or reader.settings.has_only_rollouts:
        if select := _SERIES_BY_CLASS.get(ingress_class):
            return Measurement((select(ref.namespace, name),))
        problem = f"the controller does not know the metrics of the ingress class {ingress_class}"
        return Measurement(problem=problem, remedy=USE_QUERY)
    kinds = (kind for kind in reader.providers[provider].kinds if kind != SERVICE)
    labels = {keys.ROUTE: ref.name}
    routes = [obj for kind in kinds for obj in reader.list(kind, ref.namespace, labels)]
    return _locate(owner, name, provider, routes, reader)


def locate_by_name(backend: Service, provider: str, reader: Reader) -> Measurement:
    """Return the series that a provider's gateway has for a backend without any route object."""
    return _ask_meter(backend, provider, (), reader)


def _find_class(service: Raw, reader: Reader) -> str:
    ref = ref_of(service)
    stored = ingresses.get_class(reader.get(Ref(*ingresses.KIND, ref.namespace, ref.name)) or {})
    return stored or classes.resolve(service, None, reader)


def _locate(
    owner: Raw, name: str, provider: str, routes: Sequence[Raw], reader: Reader
) -> Measurement:
    """Return the series of a backend at the provider's gateway, and at the second hop if used.

    The hop splits public traffic, while the gateway may still split in-cluster calls.
    """
    backend = Service(ref_of(owner).namespace, name)
    direct = _ask_meter(backend, provider, routes, reader)
    if hop_usage.select_declared(owner, provider, reader) is None:
        return direct
    return Measurement((*locate_by_name(backend, envoy_hop.ENVOY, reader).series, *direct.series))


def _ask_meter(
    backend: Service, provider: str, routes: Sequence[Raw], reader: Reader
) -> Measurement:
    meter = get_extensions(reader.providers.get(provider)).meter
    if meter is None:
        problem = f"the metrics of the {provider} provider's gateway are not known"
        return Measurement(problem=problem, remedy=USE_QUERY)
    return meter.locate(backend, routes, reader)
