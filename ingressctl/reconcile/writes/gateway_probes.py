"""Plan the probes that test whether a gateway serves an owner's routes.

Only public hosts are probed, and only at configured public gateways, so private names never leak.
Shared hosts are skipped because another owner's route may already respond.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.model import HostGroup
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.reconcile.pipeline import ReconcileResult


class GatewayProbe(Value, frozen=True):
    """A probe for a host at the gateway that listens on `address` (HOST:PORT)."""

    gateway: str
    address: str
    host: str

    def __str__(self) -> str:
        return f"gateway {self.gateway} ({self.address}), probed for {self.host},"


class ProbeResult(Value, frozen=True):
    """A probe's result. `follows` is whether the route is served, or None without a response."""

    text: str
    follows: bool | None = None


def list_probes(
    result: ReconcileResult, reader: Reader, probes: Mapping[str, str]
) -> tuple[GatewayProbe, ...]:
    """Return the probes for a reconcile's routes.

    `probes` maps a gateway's ``namespace/name`` to its address, or to "" to use the address in the
    Gateway's status.
    """
    groups = (group for route in result.outcome.routes for group in route.groups)
    return tuple(
        dict.fromkeys(
            probe for group in groups for probe in _list_group_probes(group, reader, probes)
        )
    )


def _list_group_probes(
    group: HostGroup, reader: Reader, probes: Mapping[str, str]
) -> Iterator[GatewayProbe]:
    for entry in group.entries:
        if entry.kind != "gateway" or entry.reach != "public" or entry.name not in probes:
            continue
        gateway = Ref(*GATEWAY, *entry.name.partition("/")[::2])
        address = probes[entry.name] or reader.project(gateway, _find_address)
        for host in group.hosts:
            is_exclusive = host.kind == "exact" and host.origin != "shared"
            if is_exclusive and host.reach == "public" and address:
                yield GatewayProbe(entry.name, address, host.name)


def _find_address(obj: Raw) -> str:
    """Return the address of the Gateway's first HTTP listener, or "" if it has none."""
    addresses: list[Any] = (obj.get("status") or {}).get("addresses") or []
    listeners: list[Any] = (obj.get("spec") or {}).get("listeners") or []
    port = next((item.get("port") for item in listeners if item.get("protocol") == "HTTP"), None)
    value = str(addresses[0].get("value") or "") if addresses else ""
    if not (port and value):
        return ""
    return f"[{value}]:{port}" if ":" in value else f"{value}:{port}"


def classify_response(probe: GatewayProbe, status: int, *, by_model: bool) -> ProbeResult:
    """Interpret a probe's HTTP status. `by_model` means that a backend responded.

    The gateway itself returns 404 for an unknown host and 503 if it has no endpoints yet.
    """
    is_served = by_model or status not in (404, 503)
    return ProbeResult(f"{probe} returned {status}", is_served)


def build_failure(probe: GatewayProbe, error: str) -> ProbeResult:
    """Return the result for a probe that got no response."""
    return ProbeResult(f"{probe} did not respond: {error}")
