"""Limit the request rate of services and clients with Envoy's local token buckets.

Buckets in a route table would be separate for each host, and refilled by each update of the table.
So they are in the listener, which creates one on demand for each service or client. All have the
same size, and a route's metadata sets the price of a request: the size divided by the limit.

Shared limits have filters of their own, which multiply the price by the number of pods in Envoy's
local cluster.

If a shared limit is lower than the number of pods that the chart may run during a rolling update,
each pod admits one request per period instead. `Retry-After` assumes that number of pods, so it is
longer than necessary while fewer are running. The first shared limit on a gateway changes its
listeners, as does the removal of the last.
"""

import math
from typing import Any

from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.http.local_ratelimit.v3 import local_rate_limit_pb2

from ingressctl.api.access.settings import PERIODS
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.model import Access, RateLimit
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.options import GatewayOptions

MAX_BUCKETS = 50_000
"""Per period and filter. Envoy drops the bucket that has been unused for longest."""

_BUCKET_SIZE = 1_000_000_000
"""The highest price that Envoy accepts."""

_ALWAYS = {"default_value": {"numerator": 100}}

_CLIENT_FILTERS = (names.CLIENT_LIMIT_FILTER, names.SHARED_CLIENT_LIMIT_FILTER)
_SERVICE_FILTERS = (names.SERVICE_LIMIT_FILTER, names.SHARED_SERVICE_LIMIT_FILTER)
_SHARED_FILTERS = (names.SHARED_CLIENT_LIMIT_FILTER, names.SHARED_SERVICE_LIMIT_FILTER)


def build_listener_filters(
    options: GatewayOptions,
) -> dict[str, local_rate_limit_pb2.LocalRateLimit]:
    """Return the filters by name.

    The client's limit comes first, so that its refused requests cost the other clients nothing.
    """
    return {
        name: _build_listener_filter(name)
        for name in (*_CLIENT_FILTERS, *_SERVICE_FILTERS)
        if options.has_shared_limits or name not in _SHARED_FILTERS
    }


def has_shared_limit(access: Access | None) -> bool:
    """Return whether a policy has a limit that the pods divide among themselves."""
    limits = (access.limit, access.client_limit) if access else ()
    return any(limit.is_shared for limit in limits if limit)


def _build_listener_filter(name: str) -> local_rate_limit_pb2.LocalRateLimit:
    """Return the filter for a client limit or a service limit, which reads metadata `name`."""
    actions = [_read_metadata(name, "period"), _read_metadata(name, "service")]
    shapes: list[list[dict[str, str]]] = [[{"key": "service"}]]
    if name in _CLIENT_FILTERS:
        # All tokens without the client's claim share the bucket of the first shape.
        client = {"header_name": CLIENT_HEADER, "descriptor_key": "client", "skip_if_absent": True}
        actions.append({"request_headers": client})
        shapes.append([{"key": "service"}, {"key": "client"}])
    return local_rate_limit_pb2.LocalRateLimit(
        stat_prefix=name.rpartition(".")[2].replace("-", "_"),
        filter_enabled=_ALWAYS,
        filter_enforced=_ALWAYS,
        always_consume_default_token_bucket={"value": False},
        local_cluster_rate_limit={} if name in _SHARED_FILTERS else None,
        rate_limited_as_resource_exhausted=True,
        max_dynamic_descriptors={"value": MAX_BUCKETS},
        rate_limits=[{"actions": actions, "hits_addend": {"format": _format(name, "price")}}],
        descriptors=[_build_bucket(period, keys) for period in PERIODS.values() for keys in shapes],
        response_headers_to_add=[
            {"header": {"key": "retry-after", "value": _format(name, "wait")}}
        ],
    )


def set_limits(route: components.Route, access: Access, options: GatewayOptions) -> None:
    """Make the route's requests count toward the limits of the policy's holder."""
    holder = access.holder
    for (pod_filter, shared_filter), declared in (
        (_CLIENT_FILTERS, access.client_limit),
        (_SERVICE_FILTERS, access.limit),
    ):
        if declared is None:
            continue
        limit = _select_enforceable(declared, options.max_replicas)
        # Each pod refills only its share. Only Envoy knows their number, so assume the highest.
        pods = options.max_replicas if limit.is_shared else 1
        route.metadata.filter_metadata[shared_filter if limit.is_shared else pod_filter].update(
            {
                "service": f"{holder.kind}/{holder.namespace}/{holder.name}",
                "period": str(limit.seconds),
                "price": str(_BUCKET_SIZE // limit.requests),
                "wait": str(math.ceil(pods * limit.seconds / limit.requests)),
            }
        )


def _select_enforceable(limit: RateLimit, max_replicas: int) -> RateLimit:
    """Return the limit, or the nearest limit per pod if the pods cannot divide it."""
    if not limit.is_shared:
        return limit
    if not max_replicas:
        return RateLimit(limit.requests, limit.seconds)
    if limit.requests < max_replicas:  # a pod whose share is below one request would admit none
        return RateLimit(1, limit.seconds)
    return limit


def _read_metadata(namespace: str, key: str) -> dict[str, Any]:
    path = {"key": namespace, "path": [{"key": key}]}
    return {"metadata": {"descriptor_key": key, "source": "ROUTE_ENTRY", "metadata_key": path}}


def _format(namespace: str, key: str) -> str:
    return f"%METADATA(ROUTE:{namespace}:{key})%"


def _build_bucket(period: int, keys: list[dict[str, str]]) -> dict[str, Any]:
    return {
        "entries": [{"key": "period", "value": str(period)}, *keys],
        "token_bucket": {
            "max_tokens": _BUCKET_SIZE,
            "tokens_per_fill": {"value": _BUCKET_SIZE},
            "fill_interval": {"seconds": period},
        },
    }
