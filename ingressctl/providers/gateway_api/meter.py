"""Find a backend's request metrics, which depend on the implementation behind the Gateway."""

from collections.abc import Iterator, Sequence

from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.mappings import list_items
from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.backend_metrics import SHARED, USE_QUERY, Measurement
from ingressctl.core.model import Service
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import emit, implementations
from ingressctl.providers.gateway_api.envoy_gateway import cluster_metrics

_ISTIO_CONTROLLERS = "istio.io/"
_SET_IMPLEMENTATION = 'set "gatewayImplementation": "envoy-gateway" in the ingress configuration'


class GatewayMeter:
    """The meter for Envoy Gateway and Istio."""

    def locate(self, backend: Service, routes: Sequence[Raw], reader: Reader) -> Measurement:
        """Return the series of all Gateways that have known metrics, or else the first problem."""
        found = [
            measurement
            for route in routes
            for measurement in _measure_route(backend, route, reader)
        ]
        series = tuple(
            dict.fromkeys(series for measurement in found for series in measurement.series)
        )
        if SHARED in found:  # the remaining series would count only tagged requests
            return SHARED
        if series or not all(measurement.problem for measurement in found):
            return Measurement(series)
        return next(iter(found), Measurement())


def _measure_route(backend: Service, route: Raw, reader: Reader) -> Iterator[Measurement]:
    ref = ref_of(route)
    reported = list_items(route.get("status"), "parents")
    is_istio = any(
        str(parent.get("controllerName")).startswith(_ISTIO_CONTROLLERS) for parent in reported
    )
    for parent in list_items(route.get("spec"), "parentRefs"):
        entry = emit.format_parent_name(parent, ref.namespace)
        if is_istio or implementations.is_istio(entry, reader):
            series = request_metrics.select_istio_service(backend.namespace, backend.name)
            yield Measurement((series,))
        elif parent.get("kind") == "Service":
            continue
        elif is_envoy_gateway(entry, ref, reader):
            clusters = cluster_metrics.list_clusters(backend, route)
            selected = tuple(cluster_metrics.select_series(backend, clusters or ()))
            yield SHARED if clusters is None else Measurement(selected)
        else:
            yield Measurement(
                problem=f"Gateway {entry} is not known to be Envoy Gateway or Istio",
                remedy=f"on Envoy Gateway, {_SET_IMPLEMENTATION}; otherwise {USE_QUERY}",
                is_certain=_is_identified(entry, reported, reader),
            )


def is_envoy_gateway(entry: str, route: Ref, reader: Reader) -> bool:
    """Return whether the settings, the route's status or the class name Envoy Gateway."""
    return ENVOY_GATEWAY.name in (
        implementations.find_configured_name(entry, reader),
        implementations.identify(entry, route, reader).name,
        implementations.load_class(entry, reader).implementation.name,
    )


def _is_identified(entry: str, reported: Sequence[Raw], reader: Reader) -> bool:
    """Return whether the settings, the GatewayClass or a status identify the implementation.

    Offline, the GatewayClass may be missing, and a new route has no status.
    """
    return bool(
        implementations.find_configured_name(entry, reader)
        or implementations.load_class(entry, reader).implementation.name
        or any(parent.get("controllerName") for parent in reported)
    )
