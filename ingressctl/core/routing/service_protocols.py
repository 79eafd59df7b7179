"""Determine the protocol of a Service port."""

from __future__ import annotations

from collections.abc import Sequence

from ingressctl.api.refs import Raw


def list_ports(service: Raw | None) -> Sequence[Raw]:
    """Return the ports of a Service, or none if it is missing."""
    return ((service or {}).get("spec") or {}).get("ports") or ()


def is_h2(port: Raw) -> bool:
    """Return whether a Service port declares cleartext HTTP/2."""
    protocol = str(port.get("appProtocol") or "").lower()
    name = str(port.get("name") or "").lower()
    if protocol:
        return protocol in ("kubernetes.io/h2c", "grpc", "h2c", "http2")
    return "grpc" in name or "h2c" in name or name.partition("-")[0] == "http2"
