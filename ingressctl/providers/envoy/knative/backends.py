"""Resolve the backends of a KIngress to targets, ports and protocols."""

from collections.abc import Iterator, Sequence

from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, is_alias
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import ENDPOINT_SLICE
from ingressctl.core.model import External, WeightedBackend
from ingressctl.core.routing import service_protocols
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import lookups, routes
from ingressctl.extensions.kingress.adapter import TranslationError
from ingressctl.providers.envoy.knative import gateways
from ingressctl.providers.envoy.upstream import service_discovery

DISABLE_HTTP2 = "kourier.knative.dev/disable-http2"
_HTTP_PORT = 80


def resolve(
    split: WeightedBackend,
    source: ingresses.Split,
    path: ingresses.Path,
    ingress: KIngress,
    reader: Reader,
) -> WeightedBackend:
    """Complete the `split` that was built from `source`. Raises TranslationError."""
    ref = routes.get_service_ref(source)
    service = reader.get(ref)
    # A rewritten request returns to the gateway, whose internal port has no TLS.
    uses_tls = lookups.has_internal_tls(reader) and not path.rewrite_host
    if service is None:
        return replace(split, protocol="https" if uses_tls else "")
    spec = service.get("spec") or {}
    ports = spec.get("ports") or ()
    selected = next((port for port in ports if port.get("port") == split.port), None)
    if is_alias(service):
        # An ExternalName Service need not declare ports, so a port name may not resolve.
        target = _build_external(ref, spec, path, reader)
        split = replace(split, target=target, port=split.port or _HTTP_PORT)
    elif selected is None:
        split = _handle_missing_port(split, ref, reader)
    is_disabled = ingress.annotations.get(DISABLE_HTTP2, "").lower() == "true"
    if not is_disabled and _uses_http2(selected, ports, uses_tls, reader):
        return replace(split, protocol="h2" if uses_tls else "h2c")
    return replace(split, protocol="https" if uses_tls else "http")


def _build_external(ref: Ref, spec: Raw, path: ingresses.Path, reader: Reader) -> External:
    """Return the target of an ExternalName Service. A hop to this gateway stays inside Envoy."""
    host = str(spec.get("externalName") or "")
    if not host:
        raise TranslationError("ServiceInvalid", f"{ref} has no spec.externalName")
    gateway = gateways.get_local(reader.settings)
    is_hop = path.rewrite_host and host.removesuffix(".") == gateway.host
    return External(host, gateway.entry.name if is_hop else "")


def _handle_missing_port(split: WeightedBackend, ref: Ref, reader: Reader) -> WeightedBackend:
    if not reader.is_enabled(Switch.KOURIER_REQUIRE_SERVICE_PORT):
        return replace(split, port=service_discovery.UNDECLARED_PORT)
    raise TranslationError("ServicePortNotFound", f"{ref} has no port {split.port}")


def _uses_http2(selected: Raw | None, ports: Sequence[Raw], uses_tls: bool, reader: Reader) -> bool:
    """Return whether a backend speaks HTTP/2.

    Knative names a revision's TLS port https, so only its other port shows the protocol.
    """
    if uses_tls or not reader.is_enabled(Switch.KOURIER_SELECTED_PORT_PROTOCOL):
        return any(port.get("name") in ("http2", "h2c") for port in ports)
    return selected is not None and service_protocols.is_h2(selected)


def find_unavailable(ingress: KIngress, reader: Reader) -> Iterator[Ref]:
    """Yield the Services that must get an endpoint before the routes may change."""
    splits = tuple(ingress.iter_splits())
    if reader.is_enabled(Switch.KOURIER_KEEP_SERVING):
        splits = () if ingress.is_ready else tuple(split for split in splits if split.percent)
    for ref in dict.fromkeys(map(routes.get_service_ref, splits)):
        service = reader.get(ref)
        if service is None or not (is_alias(service) or _has_endpoints(ref, reader)):
            yield ref


def _has_endpoints(service: Ref, reader: Reader) -> bool:
    labels = {service_discovery.SERVICE_NAME: service.name}
    return any(
        endpoint.get("addresses") and service_discovery.is_ready(endpoint.get("conditions") or {})
        for obj in reader.list(ENDPOINT_SLICE, service.namespace, labels)
        for endpoint in obj.get("endpoints") or ()
    )
