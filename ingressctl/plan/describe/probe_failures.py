"""Explain a running pod that is not ready: which port is probed, and what the kubelet saw."""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref

EVENT_REASON = "Unhealthy"
"""The reason of the Event in which the kubelet reports a failed probe."""


def describe_probe(pod: Raw) -> str:
    """Name the probe and port of the first running container that is not ready, or return ""."""
    specs = {item.get("name"): item for item in get_mapping(pod, "spec").get("containers") or ()}
    for status in get_mapping(pod, "status").get("containerStatuses") or ():
        spec = specs.get(status.get("name")) or {}
        if status.get("ready") or "running" not in get_mapping(status, "state"):
            continue
        is_starting = status.get("started") is False and "startupProbe" in spec
        kind = "startup" if is_starting else "readiness"
        for action in ("httpGet", "tcpSocket", "grpc"):
            if probe := get_mapping(get_mapping(spec, f"{kind}Probe"), action):
                path = f", path {probe['path']}" if probe.get("path") else ""
                where = f"{action} on port {probe.get('port')}{path}"
                return f"container {spec['name']} has not passed its {kind} probe ({where})"
    return ""


def find_last_failure(pod: Ref, events: Iterable[Raw]) -> str:
    """Return the kubelet's latest message about a failed probe of the pod, or ""."""
    own = [
        event
        for event in events
        if event.get("reason") == EVENT_REASON
        and get_mapping(event, "regarding").get("name") == pod.name
    ]
    latest = max(own, key=lambda event: str(event.get("deprecatedLastTimestamp") or ""), default={})
    return str(latest.get("note") or "").strip()
