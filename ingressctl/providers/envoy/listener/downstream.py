"""Request limits, access logs and response metrics for listeners that accept client connections."""

from collections.abc import Mapping
from datetime import timedelta

from envoy.config.accesslog.v3 import accesslog_pb2
from envoy.extensions.access_loggers.stats.v3 import stats_pb2
from envoy.extensions.access_loggers.stream.v3 import stream_pb2
from envoy.extensions.filters.http.header_mutation.v3 import header_mutation_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as hcm,
)

from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.core.model import UPSTREAM_HEADER
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.providers.envoy.upstream import backpressure

HTTP2_MAX_STREAMS = 1024

_LOG_FIELDS = {
    "time": "%START_TIME%",
    "client": "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%",
    "method": "%REQ(:METHOD)%",
    "host": "%REQ(:AUTHORITY)%",
    "path": "%PATH(NQ:PATH)%",  # without the query string, which may contain credentials
    "protocol": "%PROTOCOL%",
    "status": "%RESPONSE_CODE%",
    "flags": "%RESPONSE_FLAGS%",
    "details": "%RESPONSE_CODE_DETAILS%",
    "duration_ms": "%DURATION%",
    "bytes_received": "%BYTES_RECEIVED%",
    "bytes_sent": "%BYTES_SENT%",
    "route": "%ROUTE_NAME%",
    "cluster": "%UPSTREAM_CLUSTER_RAW%",
    "upstream": "%UPSTREAM_HOST%",
    "attempts": "%UPSTREAM_REQUEST_ATTEMPT_COUNT%",
    "request_id": "%REQ(X-REQUEST-ID)%",
}


def apply_limits(manager: hcm.HttpConnectionManager, options: GatewayOptions) -> None:
    """Limit header size and inactivity. Body size and total duration stay unlimited."""
    common = manager.common_http_protocol_options
    manager.max_request_headers_kb.value = options.max_headers_kib
    common.max_headers_count.value = options.max_header_count
    for timeout, seconds in (
        (manager.request_headers_timeout, options.header_timeout_seconds),
        (manager.stream_idle_timeout, options.stream_idle_timeout_seconds),
        (common.idle_timeout, options.idle_timeout_seconds),
        (manager.delayed_close_timeout, backpressure.CLOSE_DELAY_SECONDS),
    ):
        timeout.FromTimedelta(timedelta(seconds=seconds))
    manager.http2_protocol_options.max_concurrent_streams.value = HTTP2_MAX_STREAMS


def build_access_log(
    listener: str, extra: Mapping[str, str] | None = None
) -> accesslog_pb2.AccessLog:
    """Build a logger that writes one JSON line per request to stdout."""
    stdout = stream_pb2.StdoutAccessLog()
    stdout.log_format.json_format.update({**_LOG_FIELDS, **(extra or {}), "listener": listener})
    log = accesslog_pb2.AccessLog(name="envoy.access_loggers.stdout")
    log.typed_config.Pack(stdout, deterministic=True)
    return log


def build_upstream_header() -> header_mutation_pb2.HeaderMutation:
    """Build a filter that names a response's backend. Of two hops, the inner one sets it."""
    header = {"key": UPSTREAM_HEADER, "value": "%UPSTREAM_CLUSTER_RAW% %UPSTREAM_HOST%"}
    mutation = {"append": {"header": header, "append_action": "ADD_IF_ABSENT"}}
    return header_mutation_pb2.HeaderMutation(mutations={"response_mutations": [mutation]})


def build_response_counter() -> accesslog_pb2.AccessLog:
    """Build a logger that counts what clients get, by route and status code.

    The statistics of a cluster lack the gateway's own responses, such as 401 and 429, and the
    requests whose client left first, which have the code 0 here. Knative's probes are left out.
    """
    tags = [
        {"name": "route", "value_format": "%ROUTE_NAME%"},
        {"name": "code", "value_format": "%RESPONSE_CODE%"},
    ]
    counter = {"stat": {"name": "responses", "tags": tags}, "value_fixed": {"value": 1}}
    log = accesslog_pb2.AccessLog(name="envoy.access_loggers.stats")
    header = log.filter.header_filter.header
    header.name, header.present_match = HASH_HEADER, False
    config = stats_pb2.Config(stat_prefix="gateway", counters=[counter])
    log.typed_config.Pack(config, deterministic=True)
    return log
