"""Select how a route authenticates its requests.

All tenants share one listener, and changing its filters would drain their connections. So the
listener has only Envoy's composite filter, which does nothing by itself. Each route's settings
contain the complete filter that the composite filter runs for that route:

    few API keys     api_key_auth, with a copy of the keys
    many API keys    ext_authz, which calls the key verifier
    JWTs             ext_authz, which calls the token verifier
    keys and JWTs    the filter for JWTs if the request has a bearer JWT, else that for keys

A verifier is an internal route table of the same Envoy. It holds the only copy of some keys, checks
a request's headers against them, and responds with the client's name. See `verifiers`.
"""

from collections.abc import Iterator, Mapping

from envoy.extensions.common.matching.v3 import extension_matcher_pb2
from envoy.extensions.filters.common.matcher.action.v3 import skip_action_pb2
from envoy.extensions.filters.http.api_key_auth.v3 import api_key_auth_pb2
from envoy.extensions.filters.http.composite.v3 import composite_pb2
from envoy.extensions.filters.http.ext_authz.v3 import ext_authz_pb2
from envoy.extensions.filters.http.jwt_authn.v3 import config_pb2 as jwt_pb2
from envoy.type.matcher.v3 import http_inputs_pb2
from google.protobuf import any_pb2
from google.protobuf.any import pack
from google.protobuf.message import Message
from xds.type.matcher.v3 import matcher_pb2

from ingressctl.core.access import policy
from ingressctl.core.model import Access
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import key_servers, verifiers
from ingressctl.providers.envoy.access.keyring import Keyring
from ingressctl.providers.envoy.access.verifiers import Verifier

MAX_INLINE_KEYS = 16
MAX_INLINE_BYTES = 2048
"""Up to these sizes, each host gets a copy of the keys, which saves a call for every request."""


def build_listener_filter() -> Message:
    """Return the composite filter, which runs the filter that `build_per_route` gives a route."""
    result = extension_matcher_pb2.ExtensionWithMatcher(extension_config={"name": "composite"})
    result.extension_config.typed_config.Pack(composite_pb2.Composite())
    return result


def build_settings(access: Access, keyring: Keyring) -> any_pb2.Any:
    """Return the per-route settings for a policy that requires credentials."""
    key_verifier = verifiers.get_key_verifier(access)
    token_verifier = verifiers.get_token_verifier(access)
    if key_verifier is None:
        if token_verifier is None:  # the policy is invalid, so no key is accepted
            return build_per_route(build_api_key_filter({}))
        return build_per_route(_build_call(token_verifier))

    clients = keyring.get_api_keys(key_verifier.secret)
    for_keys = build_api_key_filter(clients) if _is_inline(clients) else _build_call(key_verifier)
    if token_verifier is None:
        return build_per_route(for_keys)
    for_tokens = _build_call(token_verifier, key_verifier=key_verifier)
    return build_per_route(for_keys, for_tokens=for_tokens)


def list_verifiers(access: Access, keyring: Keyring) -> Iterator[Verifier]:
    """Yield the verifiers that the result of `build_settings` calls."""
    key_verifier = verifiers.get_key_verifier(access)
    token_verifier = verifiers.get_token_verifier(access)
    if token_verifier:
        yield token_verifier
    if key_verifier is None:
        return
    # The token verifier calls the key verifier even if the route has a copy of the keys.
    if token_verifier or not _is_inline(keyring.get_api_keys(key_verifier.secret)):
        yield key_verifier


def _is_inline(clients: Mapping[str, str]) -> bool:
    """Return whether the keys are few enough to copy into every route."""
    sizes = (len(key) + len(client) for key, client in clients.items())
    return len(clients) <= MAX_INLINE_KEYS and sum(sizes) <= MAX_INLINE_BYTES


def _build_call(
    verifier: Verifier, *, key_verifier: Verifier | None = None
) -> ext_authz_pb2.ExtAuthz:
    """Return the filter that sends a request's credentials to a verifier.

    A request can have both a JWT and an `x-api-key`. A token verifier that is given a
    `key_verifier` tries the key there before it checks the token.
    """
    result = ext_authz_pb2.ExtAuthz(
        transport_api_version="V3",
        stat_prefix=names.VERIFIER,
        status_on_error={"code": "ServiceUnavailable"},
        allowed_headers={"patterns": [{"exact": name} for name in policy.KEY_HEADERS]},
    )
    service = result.http_service
    service.server_uri.uri = f"http://{names.VERIFIER}"
    service.server_uri.cluster = names.VERIFIERS.name
    service.server_uri.timeout.seconds = 2 * key_servers.TIMEOUT_SECONDS
    service.path_prefix = verifiers.format_path(verifier)
    service.authorization_response.allowed_upstream_headers.patterns.add(exact=policy.CLIENT_HEADER)
    if key_verifier is not None:
        service.authorization_request.headers_to_add.add(
            key=verifiers.KEY_VERIFIER_HEADER, value=f"{verifiers.format_path(key_verifier)}/"
        )
    return result


def build_per_route(default: Message | None, *, for_tokens: Message | None = None) -> any_pb2.Any:
    """Return a route's settings for the composite filter.

    It runs `for_tokens` for requests with a JWT, and `default` for the others. If `default` is
    None, those requests are not authenticated.
    """
    settings = extension_matcher_pb2.ExtensionWithMatcherPerRoute()
    _set_action(settings.xds_matcher.on_no_match, default)
    if for_tokens is not None:
        case = settings.xds_matcher.matcher_list.matchers.add()
        predicate = case.predicate.single_predicate
        predicate.input.name = "authorization"
        predicate.input.typed_config.Pack(
            http_inputs_pb2.HttpRequestHeaderMatchInput(header_name="authorization")
        )
        predicate.value_match.safe_regex.regex = policy.BEARER_JWT
        predicate.value_match.safe_regex.google_re2.SetInParent()
        _set_action(case.on_match, for_tokens)
    return pack(settings, deterministic=True)


def _set_action(on_match: matcher_pb2.Matcher.OnMatch, http_filter: Message | None) -> None:
    """Nest a filter in the action of a matcher, which is how the composite filter receives it."""
    on_match.action.name = "authenticate"
    if http_filter is None:
        on_match.action.typed_config.Pack(skip_action_pb2.SkipFilter())
        return
    action = composite_pb2.ExecuteFilterAction(typed_config={"name": http_filter.DESCRIPTOR.name})
    action.typed_config.typed_config.Pack(http_filter, deterministic=True)
    on_match.action.typed_config.Pack(action, deterministic=True)


def build_api_key_filter(clients: Mapping[str, str]) -> api_key_auth_pb2.ApiKeyAuth:
    """Return the filter for these client names by key. Without keys, it denies every request."""
    return api_key_auth_pb2.ApiKeyAuth(
        credentials=[{"key": key, "client": client} for key, client in clients.items()],
        key_sources=[{"header": name} for name in policy.KEY_HEADERS],
        forwarding={"header": policy.CLIENT_HEADER, "hide_credentials": True},
    )


def redact(packed: any_pb2.Any, text: str) -> None:
    """Replace the keys in the result of `build_per_route` with `text`."""
    settings = extension_matcher_pb2.ExtensionWithMatcherPerRoute.FromString(packed.value)
    for holder in _iter_actions(settings.xds_matcher):
        action = composite_pb2.ExecuteFilterAction()
        if holder.Unpack(action):
            _redact_filter(action.typed_config.typed_config, text)
            holder.Pack(action, deterministic=True)
    packed.Pack(settings, deterministic=True)


def _iter_actions(matcher: matcher_pb2.Matcher) -> Iterator[any_pb2.Any]:
    yield matcher.on_no_match.action.typed_config
    yield from (case.on_match.action.typed_config for case in matcher.matcher_list.matchers)


def _redact_filter(packed: any_pb2.Any, text: str) -> None:
    keys, tokens = api_key_auth_pb2.ApiKeyAuth(), jwt_pb2.JwtAuthentication()
    if packed.Unpack(keys):
        # `verifier_tables` hides a JWKS as the client name of a filter that reads the query.
        has_key_set = any(source.query for source in keys.key_sources)
        for credential in keys.credentials:
            credential.key = text
            if has_key_set:
                credential.client = text
        packed.Pack(keys, deterministic=True)
    elif packed.Unpack(tokens):
        for provider in tokens.providers.values():
            if provider.HasField("local_jwks"):
                provider.local_jwks.inline_string = text
        packed.Pack(tokens, deterministic=True)
