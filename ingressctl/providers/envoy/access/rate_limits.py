"""Limit the request rate of services and clients with Envoy's local token buckets.

Buckets in a route table would be separate for each host, and refilled by each update of the table.
So they are in the listener, which creates one on demand for each service or client. All have the
same size, and a route's metadata sets the price of a request: the size divided by the limit.
"""

from __future__ import annotations

import math
from typing import Any

from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.http.local_ratelimit.v3 import local_rate_limit_pb2

from ingressctl.api.access.settings import PERIODS
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.model import Access
from ingressctl.providers.envoy import names

MAX_BUCKETS = 50_000
"""Per period and filter. Envoy drops the bucket that has been unused for longest."""

_BUCKET_SIZE = 1_000_000_000
"""The highest price that Envoy accepts."""

_ALWAYS = {"default_value": {"numerator": 100}}


def build_listener_filter(name: str) -> local_rate_limit_pb2.LocalRateLimit:
    """Return the filter for the client limit or the service limit, which reads metadata `name`."""
    actions = [_read_metadata(name, "period"), _read_metadata(name, "service")]
    shapes: list[list[dict[str, str]]] = [[{"key": "service"}]]
    if name == names.CLIENT_LIMIT_FILTER:
        # All tokens without the client's claim share the bucket of the first shape.
        client = {"header_name": CLIENT_HEADER, "descriptor_key": "client", "skip_if_absent": True}
        actions.append({"request_headers": client})
        shapes.append([{"key": "service"}, {"key": "client"}])
    return local_rate_limit_pb2.LocalRateLimit(
        stat_prefix=name.rpartition(".")[2].replace("-", "_"),
        filter_enabled=_ALWAYS,
        filter_enforced=_ALWAYS,
        always_consume_default_token_bucket={"value": False},
        rate_limited_as_resource_exhausted=True,
        max_dynamic_descriptors={"value": MAX_BUCKETS},
        rate_limits=[{"actions": actions, "hits_addend": {"format": _format(name, "price")}}],
        descriptors=[_build_bucket(period, keys) for period in PERIODS.values() for keys in shapes],
        response_headers_to_add=[
            {"header": {"key": "retry-after", "value": _format(name, "wait")}}
        ],
    )


def set_limits(route: components.Route, access: Access) -> None:
    """Make the route's requests count toward the limits of the policy's holder."""
    holder = access.holder
    for name, limit in (
        (names.CLIENT_LIMIT_FILTER, access.client_limit),
        (names.SERVICE_LIMIT_FILTER, access.limit),
    ):
        if limit is not None:
            route.metadata.filter_metadata[name].update(
                {
                    "service": f"{holder.kind}/{holder.namespace}/{holder.name}",
                    "period": str(limit.seconds),
                    "price": str(_BUCKET_SIZE // limit.requests),
                    "wait": str(math.ceil(limit.seconds / limit.requests)),
                }
            )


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
