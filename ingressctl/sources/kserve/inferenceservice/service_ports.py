"""Detect the REST and gRPC ports of a component's Service."""

from collections.abc import Mapping, Sequence
from typing import Any

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value

DEFAULT_TARGET_PORT = 8080
COMMON_PORT = 80


class ServicePorts(Value, frozen=True):
    """A Service's ports by protocol. 0 means that there is no such port."""

    rest: int = 0
    grpc: int = 0
    first: int = COMMON_PORT

    @property
    def dual(self) -> bool:
        """Whether the Service has both a REST and a gRPC port, each needing a rule."""
        return bool(self.rest and self.grpc)

    def select_single(self, *, existing: bool) -> int:
        """Return port 80 as KServe does or, with `existing`, a port that the Service has."""
        return self.first if existing else COMMON_PORT


def get_ports(namespace: str, name: str, reader: Reader) -> ServicePorts:
    """Return the named Service's ports, or the defaults if it does not exist."""
    obj = reader.get(Ref("", "Service", namespace, name))
    return ServicePorts() if obj is None else detect(obj)


def detect(service: Raw) -> ServicePorts:
    """Return the first REST port, the first gRPC port and the port for a single rule."""
    ports: Sequence[Mapping[str, Any]] = (service.get("spec") or {}).get("ports") or ()
    rest, grpc, common = 0, 0, not ports
    for port in ports:
        number = int(port.get("port") or 0)
        if is_grpc(port):
            grpc = grpc or number
        else:
            rest = rest or number
            common = common or number == COMMON_PORT
    common = common or (not rest and any(port.get("port") == COMMON_PORT for port in ports))
    return ServicePorts(rest, grpc, COMMON_PORT if common else rest or grpc)


def find_headless_port(service: Raw) -> int | None:
    """Return the first REST targetPort of a headless Service, or None for any other Service."""
    spec = service.get("spec") or {}
    if spec.get("clusterIP") != "None":
        return None
    targets = (port.get("targetPort") for port in spec.get("ports") or () if not is_grpc(port))
    target = next(targets, None)
    return target if isinstance(target, int) and target > 0 else DEFAULT_TARGET_PORT


def is_grpc(port: Mapping[str, Any]) -> bool:
    """Return whether appProtocol is h2c or the port name contains "grpc" or "h2c"."""
    name = str(port.get("name") or "").lower()
    return port.get("appProtocol") == "kubernetes.io/h2c" or "grpc" in name or "h2c" in name
