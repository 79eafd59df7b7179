"""Authenticate requests with Envoy's API key and JWT filters.

`jwt_authn` takes its issuers only from the listener, which all tenants share. So the listener has
a composite filter instead, to which each route hands a complete filter to run.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from envoy.extensions.common.matching.v3 import extension_matcher_pb2
from envoy.extensions.filters.common.matcher.action.v3 import skip_action_pb2
from envoy.extensions.filters.http.api_key_auth.v3 import api_key_auth_pb2
from envoy.extensions.filters.http.composite.v3 import composite_pb2
from envoy.extensions.filters.http.jwt_authn.v3 import config_pb2 as jwt_pb2
from envoy.type.matcher.v3 import http_inputs_pb2
from google.protobuf import any_pb2
from google.protobuf.message import Message
from xds.type.matcher.v3 import matcher_pb2

from ingressctl.core.access import policy
from ingressctl.core.model import Access
from ingressctl.providers.envoy.access import key_servers
from ingressctl.providers.envoy.access.keyring import Keyring

_PROVIDER = "issuer"


def build_listener_filter() -> Message:
    """Return the filter that runs what `build_per_route` selects."""
    result = extension_matcher_pb2.ExtensionWithMatcher(extension_config={"name": "composite"})
    result.extension_config.typed_config.Pack(composite_pb2.Composite())
    return result


def build_settings(access: Access, keyring: Keyring) -> any_pb2.Any:
    """Return the per-route settings for a policy that requires credentials."""
    provider = build_jwt_provider(access, keyring)
    tokens = None if provider is None else build_jwt_filter(provider)
    if tokens is not None and not access.api_keys:
        return build_per_route(tokens)
    return build_per_route(build_api_key_filter(keyring.get_api_keys(access)), for_tokens=tokens)


def build_per_route(default: Message | None, *, for_tokens: Message | None = None) -> any_pb2.Any:
    """Run `for_tokens` for requests with a JWT, and `default` for the others. None runs nothing."""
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
    packed = any_pb2.Any()
    packed.Pack(settings, deterministic=True)
    return packed


def _set_action(on_match: matcher_pb2.Matcher.OnMatch, http_filter: Message | None) -> None:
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


def build_jwt_provider(access: Access, keyring: Keyring) -> jwt_pb2.JwtProvider | None:
    """Return the policy's token issuer, or None if it has none or its keys are unusable."""
    jwt = access.jwt
    if jwt is None or access.error:
        return None
    provider = jwt_pb2.JwtProvider(
        issuer=jwt.issuer,
        audiences=jwt.audiences,
        from_headers=[{"name": "authorization", "value_prefix": "Bearer "}],
        claim_to_headers=[{"header_name": policy.CLIENT_HEADER, "claim_name": jwt.client_claim}],
    )
    if jwt.jwks_uri:
        provider.remote_jwks.CopyFrom(key_servers.build_remote_jwks(jwt.jwks_uri))
    elif jwks := keyring.get_jwks(access):
        provider.local_jwks.inline_string = jwks
    else:
        return None
    return provider


def build_jwt_filter(provider: jwt_pb2.JwtProvider) -> jwt_pb2.JwtAuthentication:
    """Return the filter that requires a token from the issuer on every request."""
    return jwt_pb2.JwtAuthentication(
        providers={_PROVIDER: provider},
        # Envoy lets a request pass that matches no rule. An empty prefix matches every path.
        rules=[{"match": {"prefix": ""}, "requires": {"provider_name": _PROVIDER}}],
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
        for credential in keys.credentials:
            credential.key = text
        packed.Pack(keys, deterministic=True)
    elif packed.Unpack(tokens):
        for provider in tokens.providers.values():
            if provider.HasField("local_jwks"):
                provider.local_jwks.inline_string = text
        packed.Pack(tokens, deterministic=True)
