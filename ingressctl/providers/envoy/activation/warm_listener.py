"""Configure the listener of the activator's Envoy for warm requests.

A revision is *warm* while it has recent requests and a usable pod, and no request has to wait.
Envoy then forwards its requests without the activator's Python process. Envoy itself must therefore
find the revision's routes, count the load for the autoscaler, and explain a timeout or an overload.
"""

from envoy.config.core.v3.config_source_pb2 import ConfigSource
from envoy.config.route.v3.route_components_pb2 import Route
from envoy.extensions.access_loggers.stats.v3 import stats_pb2
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as manager,
)

from ingressctl.extensions.autoscaling.interface import ENDPOINT_NAMESPACE
from ingressctl.extensions.serving.activator import header_protocol, sidecar, warm_load
from ingressctl.extensions.serving.activator.state import RevisionKey
from ingressctl.providers.envoy.listener import listeners

_REVISION, _LIMIT = (f"%METADATA(ROUTE:{ENDPOINT_NAMESPACE}:{key})%" for key in ("name", "limit"))
_ERRORS = {
    "UT": f"{_REVISION}: request timeout ({_LIMIT}s): the response did not start",
    "UO": f"{_REVISION}: too much request data is pending: a burst of requests has used this "
    "revision's share of the activator's memory",
}
"""The response bodies by Envoy's response flag. Only warm routes have timeouts and limits."""


def configure(http: manager.HttpConnectionManager, source: ConfigSource) -> None:
    """Select routes by the Knative-Serving headers, and keep the counters of `warm_load`."""
    _set_request_id(http)
    key_parts = [(header_protocol.REQUEST_ID, sidecar.SCOPE_END, 0)]
    http.scoped_routes.CopyFrom(listeners.build_scoped_routes("revisions", key_parts, source))
    http.access_log_options.flush_access_log_on_new_request = True
    route = {warm_load.ROUTE_TAG: "%ROUTE_NAME%"}
    outcome = {warm_load.OUTCOME_TAG: warm_load.OUTCOME_FORMAT}
    _add_counter(http, "DownstreamStart", warm_load.STARTED, route, "START_TIME")
    _add_counter(http, "DownstreamEnd", warm_load.ENDED, outcome | route, "EMIT_TIME")

    for flag, text in _ERRORS.items():
        http.local_reply_config.mappers.add(
            filter={"response_flag_filter": {"flags": [flag]}},
            body_format_override={"text_format_source": {"inline_string": text}},
        )


def describe_route(route: Route, key: RevisionKey, limit: float) -> None:
    """Store the revision's name and limit in a warm route's metadata, for its error responses."""
    values = {"name": str(key), "limit": f"{limit:g}"}
    route.metadata.filter_metadata[ENDPOINT_NAMESPACE].update(values)


def _set_request_id(http: manager.HttpConnectionManager) -> None:
    """Set the request ID header to the values of the revision headers.

    The bootstrap makes Envoy join these headers if they are repeated.
    """
    value = "/".join(f"%REQ({name})%" for name in header_protocol.REVISION_HEADERS)
    listeners.set_early_header(http, "request-id", header_protocol.REQUEST_ID, value)


def _add_counter(
    http: manager.HttpConnectionManager, event: str, name: str, tags: dict[str, str], time: str
) -> None:
    """Add the time of each request's `event`, in milliseconds, to a counter.

    Adding 1 would give only the number of requests. From the sums of their start and end times,
    `warm_load` also computes how long they were in progress, and so the average concurrency.
    """
    stat = {"name": name, "tags": [{"name": tag, "value_format": tags[tag]} for tag in tags]}
    config = stats_pb2.Config(
        stat_prefix=warm_load.PREFIX, counters=[{"stat": stat, "value_format": f"%{time}(%s%3f)%"}]
    )
    is_not_held = {
        "name": header_protocol.REQUEST_ID,
        "string_match": {"prefix": sidecar.HELD_SCOPE + sidecar.SCOPE_END},
        "invert_match": True,
    }
    filters = [{"log_type_filter": {"types": [event]}}, {"header_filter": {"header": is_not_held}}]
    log = http.access_log.add(name=name, filter={"and_filter": {"filters": filters}})
    log.typed_config.Pack(config, deterministic=True)
