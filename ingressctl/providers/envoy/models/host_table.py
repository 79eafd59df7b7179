"""Build the routes of the model host, none of which has a backend.

A request for a model leaves this table when the dispatch script replaces its Host. The table
therefore changes only with the list of models, and not with any member's weights or backends.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from http import HTTPStatus
from typing import Any

from envoy.config.route.v3 import route_components_pb2 as components

from ingressctl.api import model_host as api
from ingressctl.core.model import DispatchModels, Match, ModelHost, PathMatch
from ingressctl.providers.envoy import matches, names
from ingressctl.providers.envoy.host_bindings import HostBinding
from ingressctl.providers.envoy.models import model_list, scripts
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.providers.envoy.security import public_access

DISPATCH_ROUTE, LIST_ROUTE = "dispatch", "model-list"
MODEL_KEY = "model "
"""Precedes a model's name in the dispatch script's context."""

_ENDPOINTS = "|".join(path.removeprefix("/v1/") for path in api.INFERENCE_PATHS)
INFERENCE = Match(PathMatch("regex", f"/v1/({_ENDPOINTS})"), method="POST")

_LIST = Match(PathMatch("prefix", api.LIST_PATH), method="GET")
_NO_CLUSTER = "none"
_UNKNOWN_PATH = {
    "status": HTTPStatus.NOT_FOUND.value,
    "code": "unknown_url",
    "message": f"Use GET {api.LIST_PATH}, or POST to {', '.join(api.INFERENCE_PATHS)}.",
}


def add_routes(
    host: components.VirtualHost, bindings: Sequence[HostBinding], options: GatewayOptions
) -> None:
    """Add the routes for the members, which are in order of precedence."""
    settings = _get_dispatch(bindings[0]).settings
    members: dict[str, HostBinding] = {}
    for binding in bindings:
        for name in _get_dispatch(binding).names:
            members.setdefault(name, binding)
    if settings.https_redirect:
        host.routes.append(public_access.build_redirect(options.redirect_port))
    for route in _build_routes(dict(sorted(members.items())), settings):
        if settings.cors is not None:
            public_access.allow_cross_origin(route, settings.cors)
        host.routes.append(route)


def _get_dispatch(binding: HostBinding) -> DispatchModels:
    dispatch = binding.group.dispatch
    assert dispatch is not None
    return dispatch


def _build_routes(
    members: Mapping[str, HostBinding], settings: ModelHost
) -> Iterator[components.Route]:
    # Envoy's CORS filter ignores direct responses.
    is_direct = settings.cors is None
    rejected = _build_route("rejected", Match(), is_direct=is_direct)
    rejected.match.dynamic_metadata.add(
        filter=scripts.METADATA,
        path=[{"key": "error"}, {"key": "status"}],
        value={"present_match": True},
    )
    scripts.select(rejected, scripts.REPLY)
    listing = _build_route(LIST_ROUTE, _LIST, is_direct=is_direct)
    model_list.configure_route(listing, members)
    unknown = _build_route(names.NO_RULE, Match(), is_direct=is_direct)
    scripts.select(unknown, scripts.REPLY, {"error": _UNKNOWN_PATH})
    yield from (rejected, _build_dispatch(members, settings), listing, unknown)


def _build_route(name: str, match: Match, *, is_direct: bool) -> components.Route:
    """Return a route that ends in an empty 500, which its script replaces unless it fails."""
    route = components.Route(name=name, match=matches.build_route_match(match))
    if is_direct:
        route.direct_response.status = HTTPStatus.INTERNAL_SERVER_ERROR.value
    else:
        route.route.cluster = _NO_CLUSTER
        route.route.cluster_not_found_response_code = route.route.INTERNAL_SERVER_ERROR
    return route


def _build_dispatch(members: Mapping[str, HostBinding], settings: ModelHost) -> components.Route:
    route = _build_route(DISPATCH_ROUTE, INFERENCE, is_direct=False)
    route.request_body_buffer_limit.value = settings.max_request_mib << 20  # ignored if direct
    context = {MODEL_KEY + name: _describe_member(member) for name, member in members.items()}
    limits = {"host": settings.name, "max_request_mib": settings.max_request_mib}
    scripts.select(route, scripts.DISPATCH, {**context, **limits})
    return route


def _describe_member(binding: HostBinding) -> dict[str, Any]:
    dispatch, owner = _get_dispatch(binding), binding.route.owner.ref
    return {
        "host": dispatch.host,
        "routes": names.format_route(owner, ""),
        "namespace": owner.namespace,
        "path_prefix": dispatch.path_prefix,
        "affinity": dispatch.has_affinity,
        "stream_usage": dispatch.has_stream_usage,
    }
