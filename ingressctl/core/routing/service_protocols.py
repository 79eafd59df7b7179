"""Determine the protocol of a Service port."""

from collections.abc import Sequence

from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader

_ISTIO_PREFIXES = frozenset({"http2", "https", "tcp", "tls", "udp", "mongo", "mysql", "redis"})
_DEFAULT_TARGET_PORTS = (8080, 9081)
"""Those of KServe's model server and agent."""


def name_http_port(workload: str, reader: Reader) -> str:
    """Name a port after its workload, unless gateways would read another protocol into that."""
    is_misleading = is_h2({"name": workload}) or workload.partition("-")[0] in _ISTIO_PREFIXES
    return "http" if is_misleading and reader.is_enabled(Switch.NEUTRAL_PORT_NAME) else workload


def list_ports(service: Raw | None) -> Sequence[Raw]:
    """Return the ports of a Service, or none if it is missing."""
    return ((service or {}).get("spec") or {}).get("ports") or ()


def is_h2(port: Raw, service: str = "") -> bool:
    """Return whether a Service port declares cleartext HTTP/2.

    KServe names the default port after its Service, so that name declares nothing.
    """
    protocol = str(port.get("appProtocol") or "").lower()
    name = str(port.get("name") or "").lower()
    if name == service and port.get("targetPort") in _DEFAULT_TARGET_PORTS:
        name = ""
    if protocol:
        return protocol in ("kubernetes.io/h2c", "grpc", "h2c", "http2")
    return "grpc" in name or "h2c" in name or name.partition("-")[0] == "http2"


def find_second_h2_port(service: Raw | None, port: int) -> int:
    """Return the Service's port for cleartext HTTP/2, or 0 if it has none or that is `port`."""
    found = [int(item.get("port") or 0) for item in list_ports(service) if is_h2(item)]
    declared = [
        int(item.get("port") or 0)
        for item in list_ports(service)
        if is_h2(item) and item.get("appProtocol")
    ]
    # Only Istio reads a port's name, so `appProtocol` wins.
    found = declared or found
    return 0 if port in found else next(iter(found), 0)
