"""Configure the routes of a service that the model host hands requests to."""

from __future__ import annotations

from envoy.config.core.v3 import base_pb2
from envoy.config.route.v3 import route_components_pb2 as components

from ingressctl.core.model import ServeModels
from ingressctl.core.serving.activator import affinity
from ingressctl.providers.envoy.models import scripts

BACKEND_HEADER = "x-ingressctl-backend"
"""Tells the member script which cluster responded, which in Knative mode only the second hop knows.
The script removes it."""


def configure_route(route: components.Route, mark: ServeModels, *, is_hop: bool) -> None:
    """Record the usage of the route's responses, and choose its pods by the affinity key."""
    scripts.select(route, scripts.MEMBER)
    if is_hop:
        return
    route.response_headers_to_add.add(
        header={"key": BACKEND_HEADER, "value": "%UPSTREAM_CLUSTER_RAW%"},
        append_action=base_pb2.HeaderValueOption.OVERWRITE_IF_EXISTS_OR_ADD,
    )
    if mark.has_affinity:
        route.route.hash_policy.add(header={"header_name": affinity.HEADER})
