"""Build the routes of the model host, none of which has a backend.

A request for a model leaves this table when the dispatch script replaces its Host. The table
therefore changes only with the list of models, and not with any member's weights or backends.
"""

from collections.abc import Iterator, Mapping, Sequence
from http import HTTPStatus
from typing import NamedTuple

from envoy.config.route.v3 import route_components_pb2 as components

from ingressctl.api import model_host as api
from ingressctl.core.model import Cors, DispatchModels, Match, ModelHost, PathMatch
from ingressctl.providers.envoy import matches, names
from ingressctl.providers.envoy.host_bindings import HostBinding
from ingressctl.providers.envoy.models import model_list, scripts
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.providers.envoy.security import public_access

DISPATCH_ROUTE = "dispatch"

_LIST = Match(PathMatch("prefix", api.LIST_PATH), method="GET")

_STORED_ROUTE = "stored-responses"
_STORED = Match(PathMatch("regex", "/v1/responses/.+"))
_STORED_MESSAGE = (
    "The model host routes by the model in the body, so it cannot find a response by its ID. Keep "
    "the result of POST /v1/responses, continue it with previous_response_id, or send this request "
    "to the own URL of the model's service."
)
_UNKNOWN_MESSAGE = (
    "Use GET {list_path}, or POST to {paths}. Send requests that name no model, such as those for "
    "files and batches, to the own URL of the model's service. An administrator can add paths to "
    "ingress.modelExtraPaths."
)


class Member(NamedTuple):
    """A row of the dispatch script's table. `routes` starts the names of the service's routes."""

    model: str
    host: str
    routes: str
    namespace: str
    path_prefix: str
    has_affinity: str
    has_stream_usage: str


def add_routes(
    host: components.VirtualHost, bindings: Sequence[HostBinding], options: GatewayOptions
) -> None:
    """Add the routes for the members, which are in order of precedence."""
    settings = _get_dispatch(bindings[0]).settings
    if settings.https_redirect:
        host.routes.append(public_access.build_redirect(options.redirect_port))
    for route in _build_routes(select_members(bindings), settings):
        if settings.cors is not None:
            public_access.allow_cross_origin(route, settings.cors)
        host.routes.append(route)


def select_members(bindings: Sequence[HostBinding]) -> dict[str, HostBinding]:
    """Return the binding that serves each model name."""
    members: dict[str, HostBinding] = {}
    for binding in bindings:
        for name in _get_dispatch(binding).names:
            members.setdefault(name, binding)
    return members


def read_members(route: components.Route) -> list[Member]:
    """Return the models of a dispatch route."""
    lines = scripts.read_context(route)["members"].split("\n")
    return [Member(*line.split("\t")) for line in lines]


def _get_dispatch(binding: HostBinding) -> DispatchModels:
    dispatch = binding.group.dispatch
    assert dispatch is not None
    return dispatch


def _build_routes(
    members: Mapping[str, HostBinding], settings: ModelHost
) -> Iterator[components.Route]:
    paths = dict.fromkeys((*api.INFERENCE_PATHS, *settings.extra_paths))
    pattern = "|".join(path.replace(".", r"\.") for path in paths)
    dispatch = _build_route(DISPATCH_ROUTE, Match(PathMatch("regex", pattern), method="POST"))
    # Envoy's default limit is 100. A list of literals compiles to about its length.
    dispatch.match.safe_regex.google_re2.max_program_size.value = 2 * len(pattern)
    dispatch.request_body_buffer_limit.value = settings.max_request_mib << 20
    table = scripts.format_table(_describe_member(*item) for item in sorted(members.items()))
    context = {"members": table, "max_request_mib": settings.max_request_mib}
    scripts.select(dispatch, scripts.DISPATCH, {**context, **_describe_cors(settings.cors)})
    listing = _build_route(model_list.ROUTE, _LIST)
    model_list.configure_route(listing, members)
    unknown = _UNKNOWN_MESSAGE.format(list_path=api.LIST_PATH, paths=", ".join(paths))
    yield from (dispatch, listing)
    yield _build_not_found(_STORED_ROUTE, _STORED, _STORED_MESSAGE)
    yield _build_not_found(names.NO_RULE, Match(), unknown)


def _describe_cors(policy: Cors | None) -> dict[str, str]:
    """Return the context of cors.lua."""
    if policy is None:
        return {}
    return {
        "origins": "\n".join(policy.origins),
        **({"credentials": "true"} if policy.credentials else {}),
    }


def _build_not_found(name: str, match: Match, message: str) -> components.Route:
    route = _build_route(name, match)
    error = {"status": HTTPStatus.NOT_FOUND.value, "code": "unknown_url", "message": message}
    scripts.select(route, scripts.REPLY, {"error": error})
    return route


def _build_route(name: str, match: Match) -> components.Route:
    """Return a route that ends in an empty 500, which its script replaces unless it fails.

    It names a missing cluster, because Envoy ignores CORS and buffer limits for direct responses.
    """
    action = {"cluster": "none", "cluster_not_found_response_code": "INTERNAL_SERVER_ERROR"}
    return components.Route(name=name, match=matches.build_route_match(match), route=action)


def _describe_member(model: str, binding: HostBinding) -> Member:
    dispatch, owner = _get_dispatch(binding), binding.route.owner.ref
    return Member(
        model,
        dispatch.host,
        names.format_route(owner, ""),
        owner.namespace,
        dispatch.path_prefix,
        str(dispatch.has_affinity),
        str(dispatch.has_stream_usage),
    )
