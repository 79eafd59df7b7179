"""Check that ingress-nginx speaks the protocol of the model behind it.

It ignores a Service port's name and appProtocol, and sends HTTP/1.1 unless an annotation of the
Ingress names another protocol.
"""

from collections.abc import Iterator

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.calls import backends
from ingressctl.core.kinds import INGRESS
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import service_protocols
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.providers.ingress.nginx_annotations import BACKEND_PROTOCOL

_NAMES = {"http": "HTTP/1.1", "https": "HTTPS", "h2c": "gRPC", "h2": "gRPC over TLS"}
_TLS_PORTS = (443, 8443)


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each Ingress whose backend-protocol does not fit a model's port, or any gRPC port."""
    if not context.snapshot.has_any(INGRESS) or "ingress" not in context.reader.providers:
        return
    for host in route_tables.load("ingress", context).hosts:
        for rule in host.rules:
            for split in rule.splits:
                yield from _check_backend(rule.source, split, context)


def _check_backend(route: Ref, split: WeightedBackend, context: CheckContext) -> Iterator[Finding]:
    if not split.protocol or not isinstance(split.target, Service):
        return
    service = split.target.ref
    ports = service_protocols.list_ports(context.snapshot.get(service))
    port = next((item for item in ports if item.get("port") == split.port), None)
    model = context.get_owner(service)
    if port is None or not _has_selector(service, context):
        return
    is_grpc = service_protocols.is_h2(port, service.name)
    # The ports of other applications are often named loosely, so only a claim of gRPC counts.
    claims_grpc = "grpc" in f"{port.get('name')} {port.get('appProtocol')}".replace("grpc-web", "")
    if model.group_kind != inferenceservices.KIND and not (
        claims_grpc and split.protocol == "http"
    ):
        return
    is_grpc = is_grpc or (len(ports) == 1 and _declares_grpc(model, service, context))
    has_wrong_tls = split.protocol in ("https", "h2") and not _may_use_tls(port)
    if is_grpc == (split.protocol in ("h2c", "h2")) and not has_wrong_tls:
        return
    holder = context.get_owner(route)
    remedy = f"set the annotation {BACKEND_PROTOCOL} of {holder} to {'GRPC' if is_grpc else 'HTTP'}"
    yield Finding.of(
        codes.WRONG_BACKEND_PROTOCOL,
        *dict.fromkeys((holder, route)),
        sent=_NAMES[split.protocol],
        port=split.port,
        service=str(service),
        served=_NAMES["h2c" if is_grpc else "http"],
        remedy=f"{remedy}; if the port does serve {_NAMES[split.protocol]}, correct its name",
    )


def _has_selector(service: Ref, context: CheckContext) -> bool:
    """Return whether a Service has a selector.

    A Service without one is an alias of a gateway, which accepts either protocol.
    """
    return bool(get_spec(context.snapshot.get(service) or {}).get("selector"))


def _declares_grpc(model: Ref, service: Ref, context: CheckContext) -> bool:
    obj = context.snapshot.get(model)
    found = backends.identify_own(obj, service.name) if obj else None
    predictor = get_spec(obj or {}).get("predictor") or {}
    return bool(found and found.is_predictor) and any(
        isinstance(part, dict) and part.get("ports") and "grpc" in str(part.get("protocolVersion"))
        for part in predictor.values()
    )


def _may_use_tls(port: Raw) -> bool:
    declared = f"{port.get('name')} {port.get('appProtocol')}".lower()
    is_named = any(word in declared for word in ("https", "tls", "grpcs"))
    return is_named or port.get("targetPort") in _TLS_PORTS
