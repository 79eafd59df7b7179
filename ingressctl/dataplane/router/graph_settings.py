"""Derive the HTTP server's settings from a graph and the compatibility switches."""

from ingressctl.api.kserve.inferencegraphs import RouterTimeouts, Spec
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http.server.request_parser import RequestLimits
from ingressctl.dataplane.http.server.settings import ServerBehavior, ServerSettings, Timeouts

DEFAULT_BODY_BYTES = 100 * 1024 * 1024


def from_graph(spec: Spec, compat: Compat, *, max_request_bytes: int | None) -> ServerSettings:
    """Build the settings for a graph. The spec overrides `max_request_bytes`."""
    behavior = ServerBehavior(
        rejects_truncated_bodies=compat.is_enabled(Switch.ROUTER_REJECT_PARTIAL_BODY),
        responds_on_timeout=compat.is_enabled(Switch.GRAPH_REQUEST_DEADLINE),
        cancels_on_disconnect=compat.is_enabled(Switch.ROUTER_CANCEL_ON_DISCONNECT),
        only_post=compat.is_enabled(Switch.ROUTER_POST_ONLY),
        keeps_double_slashes=compat.is_enabled(Switch.ROUTER_ACCEPT_DOUBLE_SLASH),
        drops_hop_headers=compat.is_enabled(Switch.ROUTER_DROP_HOP_BY_HOP),
    )
    max_bytes = spec.maxRequestBytes or max_request_bytes or DEFAULT_BODY_BYTES
    limits = RequestLimits(
        body_bytes=max_bytes if compat.is_enabled(Switch.ROUTER_LIMIT_BODY_SIZE) else None
    )
    return ServerSettings(
        limits, _build_timeouts(spec, deadline=behavior.responds_on_timeout), behavior
    )


def _build_timeouts(spec: Spec, *, deadline: bool) -> Timeouts:
    """Derive the timeouts. With `deadline`, use spec.timeout, capped by any serverWrite."""
    configured = spec.routerTimeouts or RouterTimeouts()
    response = write = _resolve_timeout(configured.serverWrite, 60.0)
    if deadline and spec.timeout is not None and spec.timeout > 0:
        response = float(spec.timeout)
        if configured.serverWrite is not None and write is not None:
            response = min(response, write)
    return Timeouts(
        read=_resolve_timeout(configured.serverRead, 60.0),
        response=response,
        write=write,
        idle=_resolve_timeout(configured.serverIdle, 180.0),
    )


def _resolve_timeout(seconds: int | None, default: float) -> float | None:
    """Return the default if unset, and None (no timeout) for zero or less."""
    if seconds is None:
        return default
    return float(seconds) if seconds > 0 else None
