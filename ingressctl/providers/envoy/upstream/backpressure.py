"""Bound the memory that the requests of one backend can take in Envoy.

Small buffers make Envoy stop reading a body soon after the backend does, and circuit breakers limit
the number of requests per backend. An upload costs up to ten times as much as another request,
because its body is kept for a retry, so uploads have a lower limit. Envoy keeps one circuit breaker
per routing priority: each route has a copy that matches uploads and uses the second priority.

Envoy also protects its heap as a whole, if the container has a memory limit or the chart sets
`limits.maxHeapMiB`. At 95% of the heap budget, new requests get 503. At 99%, Envoy also rejects
connections, and resets unfinished HTTP/1.1 requests and large HTTP/2 streams. Probes and metrics
keep working.
"""

import sys
from http import HTTPStatus

from envoy.config.cluster.v3 import cluster_pb2
from envoy.config.core.v3 import base_pb2, protocol_pb2
from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as hcm,
)

from ingressctl.providers.envoy.options import GatewayOptions

UNLIMITED = 1_000_000_000

CONNECTION_BUFFER_BYTES = 32 << 10
STREAM_WINDOW_BYTES = 256 << 10
"""These two limit what Envoy reads ahead of the receiver, for HTTP/1 and HTTP/2."""

CLOSE_DELAY_SECONDS = 3
"""Closing a connection with an unread upload resets it, so a busy client needs this time to read
the refusal. It also delays the close that tells an HTTP/1 client of an aborted response."""

_CONNECTION_WINDOW_BYTES = (1 << 31) - 1
"""The maximum. Stalled streams would use up a smaller window and block the connection's others."""

_IPPROTO_TCP = 6
_TCP_NOTSENT_LOWAT = 0x201 if sys.platform == "darwin" else 25
"""Envoy runs on the same operating system: Linux in a cluster, or this machine under ``up``."""

_UNSENT_BYTES = 64 << 10
_SMALL_BODY_BYTES = 16 << 10
UPLOAD_PRIORITY = base_pb2.HIGH
_UPLOAD_HEADERS = (
    components.HeaderMatcher(name=":method", string_match={"prefix": "P"}),  # POST, PUT, PATCH
    components.HeaderMatcher(
        name="content-length",
        range_match={"start": 0, "end": _SMALL_BODY_BYTES + 1},
        invert_match=True,
        treat_missing_header_as_empty=True,
    ),
)


def set_windows(http2: protocol_pb2.Http2ProtocolOptions) -> None:
    """Apply backpressure to each HTTP/2 stream separately."""
    http2.initial_stream_window_size.value = STREAM_WINDOW_BYTES
    http2.initial_connection_window_size.value = _CONNECTION_WINDOW_BYTES


def limit_unsent_data(cluster: cluster_pb2.Cluster) -> None:
    """Keep the kernel from queueing megabytes for a TCP endpoint that does not read.

    That memory counts toward the container's limit, but Envoy's overload manager cannot see it.
    """
    cluster.upstream_bind_config.socket_options.add(
        level=_IPPROTO_TCP, name=_TCP_NOTSENT_LOWAT, int_value=_UNSENT_BYTES
    )


def limit_requests(cluster: cluster_pb2.Cluster, *, requests: int, uploads: int) -> None:
    """Set one circuit breaker for uploads and one for other requests. 0 means no limit."""
    del cluster.circuit_breakers.thresholds[:]
    cluster.circuit_breakers.thresholds.add(**build_thresholds(requests))
    cluster.circuit_breakers.thresholds.add(priority=UPLOAD_PRIORITY, **build_thresholds(uploads))


def build_thresholds(requests: int) -> dict[str, dict[str, int]]:
    """Return the fields of a circuit breaker. 0 means no limit."""
    return {
        "max_requests": {"value": requests or UNLIMITED},
        "max_pending_requests": {"value": requests or UNLIMITED},
        # At a limit on connections, Envoy would queue requests instead of refusing them.
        "max_connections": {"value": UNLIMITED},
        "max_retries": {"value": UNLIMITED},
    }


def build_upload_route(route: components.Route, options: GatewayOptions) -> components.Route:
    """Return the copy of a route that must precede it and takes its uploads."""
    upload = components.Route()
    upload.CopyFrom(route)
    upload.match.headers.extend(_UPLOAD_HEADERS)
    upload.route.priority = UPLOAD_PRIORITY
    limit = max(options.buffer_mib << 20, route.request_body_buffer_limit.value)
    upload.request_body_buffer_limit.value = limit
    return upload


def is_upload_route(route: components.Route) -> bool:
    """Return whether `build_upload_route` built the route."""
    return tuple(route.match.headers[-len(_UPLOAD_HEADERS) :]) == _UPLOAD_HEADERS


def explain_overflow(manager: hcm.HttpConnectionManager, options: GatewayOptions) -> None:
    """Name the limits in the response to a request that a circuit breaker refuses."""
    limits = (
        (options.max_backend_uploads, f"uploads (over {_SMALL_BODY_BYTES >> 10} KiB or streamed)"),
        (options.max_backend_requests, "requests with a small body or none"),
    )
    allowed = " and ".join(f"{limit} {what}" for limit, what in limits if limit)
    text = f"too many concurrent requests for this service: the gateway allows {allowed}"
    mapper = manager.local_reply_config.mappers.add(
        filter={"response_flag_filter": {"flags": ["UO"]}},
        status_code={"value": HTTPStatus.SERVICE_UNAVAILABLE.value},
        body={"inline_string": text},
    )
    mapper.headers_to_add.add(header={"key": "retry-after", "value": "1"})
