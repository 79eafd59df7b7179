"""Build the services of an HTTPProxy route for the splits of a KIngress."""

from collections.abc import Iterable, Iterator

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.knative.ingresses import KIngress, Path, Split
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import ACME_PATH
from ingressctl.core.routing import service_protocols
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import lookups, routes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.providers.contour import forwarding
from ingressctl.providers.contour.http_proxy import build_headers_policy
from ingressctl.providers.contour.knative import labels

H2C_PORT_NAME = "http2"
ORIGINAL_HOST_HEADER = "K-Original-Host"
CA_SECRET = "routing-serving-certs"


def build(ingress: KIngress, path: Path, split: Split, reader: Reader) -> Raw:
    """Return the service for a split. An ACME solver speaks neither TLS nor HTTP/2."""
    is_solver = is_challenge(path)
    is_encrypted = not is_solver and lookups.has_internal_tls(reader)
    return omit_empty(
        name=forwarding.name_service(routes.get_service_ref(split), reader),
        port=routes.resolve_port(split, reader),
        weight=split.percent,
        protocol=not is_solver and _select_protocol(ingress, path, split, reader),
        validation=is_encrypted and _build_validation(ingress.namespace, reader),
        requestHeadersPolicy=build_headers_policy(split.append_headers.items()),
    )


def is_challenge(path: Path) -> bool:
    """Return whether a path leads to the solver of an ACME challenge."""
    return ACME_PATH in path.path


def iter_own_splits(path: Path, reader: Reader) -> Iterator[Split]:
    """Yield the backends of a path, except the second hop."""
    return (
        split
        for split in path.splits
        if not envoy_hop.is_hop(routes.get_service_ref(split), reader)
    )


def list_missing(names: Iterable[str], namespace: str, reader: Reader) -> list[str]:
    """Return the Services that are known not to exist."""
    return [name for name in names if presence.is_missing(Ref(*SERVICE, namespace, name), reader)]


def _select_protocol(ingress: KIngress, path: Path, split: Split, reader: Reader) -> str:
    """Return the protocol with which Envoy calls a backend, or "" for plain HTTP/1.

    A DomainMapping of a Route leads to the cluster-local Envoys, which accept cleartext HTTP/2. One
    of a Kubernetes Service leads to its pods, which may speak only HTTP/1.
    """
    service = reader.get(Ref(*SERVICE, ingress.namespace, split.service_name))
    names = [port.get("name") for port in service_protocols.list_ports(service)]
    has_tls = lookups.has_internal_tls(reader)
    is_mapping = path.rewrite_host and ORIGINAL_HOST_HEADER in split.append_headers
    if is_mapping and (has_tls or service is None):
        return "h2c"
    if not has_tls or (path.rewrite_host and labels.is_endpoint_probe(ingress)):
        return "h2c" if H2C_PORT_NAME in names else ""
    considered = names if reader.is_enabled(Switch.CONTOUR_ANY_HTTP2_PORT) else names[:1]
    return "h2" if H2C_PORT_NAME in considered else "tls"


def _build_validation(namespace: str, reader: Reader) -> Raw:
    """Build the upstream TLS validation for a namespace's backends.

    It accepts the certificate of the namespace's queue-proxies, and that of the activator.
    """
    subject = f"kn-user-{namespace}"
    return {
        "caSecret": f"{reader.settings.knative_namespace}/{CA_SECRET}",
        "subjectName": subject,
        "subjectNames": [subject, "kn-routing"],
    }
