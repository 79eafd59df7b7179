"""Add the access filters to listeners, and each policy to the routes that it covers."""

from collections.abc import Iterable, Iterator, Sequence
from http import HTTPStatus

import msgspec
from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.network.http_connection_manager.v3 import (
    http_connection_manager_pb2 as hcm,
)
from google.protobuf import any_pb2
from google.protobuf.message import Message

from ingressctl.core.access import policy
from ingressctl.core.model import ACME_PATH, Access
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import authentication, key_servers, rate_limits
from ingressctl.providers.envoy.access.keyring import Keyring
from ingressctl.providers.envoy.host_bindings import HostBinding
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.providers.envoy.security import authorization

_METADATA = "ingressctl.access"
_ANONYMOUS = authentication.build_per_route(None)


def build_filters(listener: str, options: GatewayOptions) -> dict[str, Message]:
    """Return a listener's filters by name. A gateway hop was checked where it entered."""
    if listener == names.LOCAL:
        return {}
    return {
        names.AUTHN_FILTER: authentication.build_listener_filter(),
        **rate_limits.build_listener_filters(options),
    }


def add_challenge(manager: hcm.HttpConnectionManager) -> None:
    """Add the header that HTTP requires in a 401, which Envoy's API key filter leaves out."""
    status = {"default_value": HTTPStatus.UNAUTHORIZED.value, "runtime_key": "unauthorized"}
    challenge = {"key": "www-authenticate", "value": "Bearer"}
    manager.local_reply_config.mappers.add(
        filter={"status_code_filter": {"comparison": {"op": "EQ", "value": status}}},
        headers_to_add=[{"header": challenge, "append_action": "ADD_IF_ABSENT"}],
    )


def list_untrusted_headers(listener: str) -> tuple[str, ...]:
    """Return the request headers that a listener removes on arrival, for every route.

    Knative's activator picks the revision by header, so a public route that does not set those
    headers could be pointed at any revision.
    """
    if listener == names.PUBLIC:
        return policy.CLIENT_HEADER, "knative-serving-namespace", "knative-serving-revision"
    return (policy.CLIENT_HEADER,) if listener == names.INTERNAL else ()


def select_policy(listener: str, binding: HostBinding) -> Access | None:
    """Return the policy that applies to a binding on a listener."""
    access = binding.route.access
    return access if access and (listener == names.PUBLIC or access.in_cluster) else None


def list_upstreams(bindings: Iterable[HostBinding]) -> Iterator[names.Upstream]:
    """Yield the clusters with which the bindings' policies may check credentials."""
    for binding in bindings:
        access = binding.route.access
        if access and (access.api_keys or access.jwt) and not access.error:
            yield names.VERIFIERS
            uris = (jwt.jwks_uri for jwt in access.jwts if jwt.jwks_uri)
            yield from map(key_servers.get_upstream, uris)


def protect(
    routes: Iterable[components.Route],
    access: Access,
    host: components.VirtualHost,
    bindings: Sequence[HostBinding],
    *,
    keyring: Keyring,
    options: GatewayOptions,
) -> Iterator[components.Route]:
    """Apply a policy to some routes of a host.

    If all the host's bindings have the policy, the host holds the one copy of its settings.
    """
    settings = None
    if access.requires_credentials:
        settings = authentication.build_settings(access, keyring)
        if all(
            binding.route.access == access and binding.host.origin != "shared"
            for binding in bindings
        ):
            host.typed_per_filter_config[names.AUTHN_FILTER].CopyFrom(settings)
            settings = None
    description = _share_description(host, msgspec.json.encode(access).decode())
    for route in routes:
        if route.HasField("redirect") or authorization.is_probe_response(route):
            yield _authenticate(route, _ANONYMOUS)  # neither reaches a backend
            continue
        if route.match.prefix.startswith(f"{ACME_PATH}/"):
            yield _authenticate(_build_challenge_route(route), _ANONYMOUS)
        route.metadata.filter_metadata[_METADATA]["policy"] = description
        rate_limits.set_limits(route, access, options)
        if access.requires_credentials:  # each filter removes only the header that it accepted
            route.request_headers_to_remove.extend(policy.KEY_HEADERS)
        yield _authenticate(route, settings)


def _share_description(host: components.VirtualHost, description: str) -> str:
    """Store the host's first policy once, and return what its routes store instead."""
    shared = host.metadata.filter_metadata[_METADATA]
    if "policy" not in shared:
        shared["policy"] = description
    return "" if shared["policy"] == description else description


def read_policy(route: components.Route, host: components.VirtualHost) -> Access | None:
    """Return the policy that `protect` applied to a route of a host."""
    if _METADATA not in route.metadata.filter_metadata:
        return None
    own = route.metadata.filter_metadata[_METADATA]["policy"]
    return msgspec.json.decode(
        own or host.metadata.filter_metadata[_METADATA]["policy"], type=Access
    )


def redact(host: components.VirtualHost, text: str) -> None:
    """Replace the keys in a host and its routes with `text`."""
    for holder in (host, *host.routes):
        if names.AUTHN_FILTER in holder.typed_per_filter_config:
            authentication.redact(holder.typed_per_filter_config[names.AUTHN_FILTER], text)


def _authenticate(route: components.Route, settings: any_pb2.Any | None) -> components.Route:
    if settings is not None:
        route.typed_per_filter_config[names.AUTHN_FILTER].CopyFrom(settings)
    return route


def _build_challenge_route(route: components.Route) -> components.Route:
    """Return a copy that matches only the GET request of one pending ACME challenge."""
    challenge = components.Route()
    challenge.CopyFrom(route)
    challenge.match.path = route.match.prefix
    challenge.match.headers.insert(
        0, components.HeaderMatcher(name=":method", string_match={"exact": "GET"})
    )
    return challenge
