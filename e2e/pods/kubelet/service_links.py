"""The variables through which a kubelet tells containers about the Services of their namespace."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any


def build_variables(services: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """Return the variables of the Services that have a cluster IP."""
    return {
        name: value
        for service in services
        if service["spec"].get("clusterIP", "None") != "None"
        for name, value in _list_variables(_to_name(service["metadata"]["name"]), service["spec"])
    }


def _list_variables(prefix: str, spec: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    address = spec["clusterIP"]
    yield f"{prefix}_SERVICE_HOST", address
    for index, port in enumerate(spec["ports"]):
        number, protocol = str(port["port"]), port["protocol"].lower()
        url = f"{protocol}://{address}:{number}"
        if index == 0:
            yield f"{prefix}_SERVICE_PORT", number
            yield f"{prefix}_PORT", url
        if port.get("name"):
            yield f"{prefix}_SERVICE_PORT_{_to_name(port['name'])}", number
        link = f"{prefix}_PORT_{number}_{protocol.upper()}"
        yield link, url
        yield f"{link}_PROTO", protocol
        yield f"{link}_PORT", number
        yield f"{link}_ADDR", address


def _to_name(text: str) -> str:
    return text.upper().replace("-", "_")
