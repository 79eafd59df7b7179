"""Build a component's Service in Standard mode."""

from collections.abc import Sequence
from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.routing import service_protocols
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice import service_ports
from ingressctl.sources.kserve.inferenceservice.podspec import pods
from ingressctl.sources.kserve.inferenceservice.workload import Workload

CONTAINER_PORT = 8080
AGENT_PORT = 9081
H2C = "kubernetes.io/h2c"


def build_service(workload: Workload, *, headless: bool, reader: Reader) -> Raw:
    """Return the Service for the component's pods."""
    app = workload.app
    labels = {**workload.labels, "app": app}
    spec: dict[str, Any] = {"ports": _build_ports(workload, reader), "selector": {"app": app}}
    if headless:
        spec["clusterIP"] = "None"
    return {**workload.build_skeleton("v1", "Service", labels, workload.annotations), "spec": spec}


def _build_ports(workload: Workload, reader: Reader) -> list[dict[str, Any]]:
    container_ports = pods.find_exposed_container(workload.pod.containers).get("ports") or ()
    if not container_ports:
        name = service_protocols.name_http_port(workload.name, reader)
        target = AGENT_PORT if workload.has_agent else CONTAINER_PORT
        number = service_ports.COMMON_PORT
        return [{"name": name, "port": number, "protocol": "TCP", "targetPort": target}]
    if len(container_ports) > 1 and reader.is_enabled(Switch.NAME_UNNAMED_PORTS):
        container_ports = _name_ports(container_ports)
    exposed = [_build_port(entry, int(entry["containerPort"])) for entry in container_ports]
    primary = exposed[_select_primary_port(workload, container_ports, reader)]
    primary["port"] = service_ports.COMMON_PORT
    if workload.has_agent:
        # The agent forwards to the first port, so it must get only that port's protocol.
        exposed[0]["targetPort"] = AGENT_PORT
    return exposed


def _select_primary_port(workload: Workload, container_ports: Sequence[Raw], reader: Reader) -> int:
    """Return the index of the port to expose as 80. A switch prefers HTTP over gRPC."""
    if len(container_ports) == 1 or not reader.is_enabled(Switch.SELECT_HTTP_PORT):
        return 0
    http_indexes = (
        index for index, entry in enumerate(container_ports) if not service_ports.is_grpc(entry)
    )
    index = next(http_indexes, 0)
    if index and _has_grpc_at_port_80(workload, container_ports[index], reader):
        return 0
    return index


def _has_grpc_at_port_80(workload: Workload, http_port: Raw, reader: Reader) -> bool:
    """Return whether callers already find gRPC at port 80, and HTTP at its container's number."""
    stored = reader.get(workload.build_ref("", "Service")) or {}
    ports = service_ports.detect(stored)
    return (ports.grpc, ports.rest) == (service_ports.COMMON_PORT, int(http_port["containerPort"]))


def _name_ports(container_ports: Sequence[Raw]) -> list[Raw]:
    return [
        entry if entry.get("name") else {**entry, "name": f"port-{entry['containerPort']}"}
        for entry in container_ports
    ]


def _build_port(entry: Raw, number: int) -> dict[str, Any]:
    exposed: dict[str, Any] = {"port": number, "protocol": entry.get("protocol") or "TCP"}
    name = entry.get("name")
    if name:
        exposed = {"name": name, **exposed}
        if service_ports.is_grpc(entry):
            exposed["appProtocol"] = H2C
    return {**exposed, "targetPort": number}
