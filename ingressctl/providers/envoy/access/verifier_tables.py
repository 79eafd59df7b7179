"""Build the route table of each verifier. It answers 200 for the credentials that it accepts."""

from collections.abc import Iterator, Mapping
from http import HTTPStatus

from envoy.config.route.v3 import route_components_pb2 as components
from envoy.config.route.v3 import route_pb2
from envoy.extensions.filters.http.api_key_auth.v3 import api_key_auth_pb2
from envoy.extensions.filters.http.jwt_authn.v3 import config_pb2 as jwt_pb2
from envoy.extensions.filters.http.lua.v3 import lua_pb2
from google.protobuf.message import Message

from ingressctl.api.access import credentials
from ingressctl.api.refs import Ref
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.kinds import SECRET
from ingressctl.core.model import Jwt
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import authentication, key_servers, verifiers
from ingressctl.providers.envoy.access.keyring import Keyring
from ingressctl.providers.envoy.access.verifiers import (
    KeyIndex,
    KeyVerifier,
    TokenVerifier,
    Verifier,
)

TOKEN_SCRIPT = "token"

_CLIENT = f"%REQ({CLIENT_HEADER})%"
_OK = {"status": HTTPStatus.OK.value}


def build_table(verifier: Verifier, keyring: Keyring) -> route_pb2.RouteConfiguration:
    """Return a verifier's route table."""
    match verifier:
        case KeyVerifier(secret):
            routes = [_build_key_route(verifier, keyring.get_api_keys(secret))]
        case KeyIndex(secrets):
            routes = [_build_key_route(verifier, _index_keys(secrets, keyring))]
        case TokenVerifier():
            routes = list(_build_token_routes(verifier, keyring))
    host = components.VirtualHost(name=names.VERIFIER, domains=["*"], routes=routes)
    return route_pb2.RouteConfiguration(name=verifiers.format_name(verifier), virtual_hosts=[host])


def _index_keys(secrets: tuple[Ref, ...], keyring: Keyring) -> dict[str, str]:
    indexes: dict[str, list[str]] = {}
    for index, secret in enumerate(secrets):
        for key in keyring.get_api_keys(secret):
            indexes.setdefault(key, []).append(str(index))
    return {key: " ".join(found) for key, found in indexes.items()}


def _build_route(prefix: str, check: Message) -> components.Route:
    route = components.Route(match={"prefix": prefix}, direct_response=_OK)
    route.typed_per_filter_config[names.AUTHN_FILTER].CopyFrom(
        authentication.build_per_route(check)
    )
    return route


def _build_key_route(verifier: Verifier, clients: Mapping[str, str]) -> components.Route:
    check = authentication.build_api_key_filter(clients)
    route = _build_route(verifiers.format_path(verifier), check)
    route.response_headers_to_add.add(header={"key": CLIENT_HEADER, "value": _CLIENT})
    return route


def _build_token_routes(verifier: TokenVerifier, keyring: Keyring) -> Iterator[components.Route]:
    """Yield the routes that verify JWTs, and those that serve HMAC keys to the verifier.

    An issuer whose Secret is unusable is left out, which denies its tokens.
    """
    providers: dict[str, jwt_pb2.JwtProvider] = {}
    for index, jwt in enumerate(verifier.issuers):
        provider = _build_provider(jwt)
        if jwt.jwks_uri:
            provider.remote_jwks.CopyFrom(key_servers.build_remote_jwks(jwt.jwks_uri))
        elif not (jwks := keyring.get_jwks(Ref(*SECRET, verifier.namespace, jwt.jwks_secret))):
            continue
        elif credentials.has_hmac_key(jwks):
            path = f"/{verifiers.format_name(verifier)}/keys/{index}/"
            yield _serve_privately(provider, path, jwks)
        else:
            provider.local_jwks.inline_string = jwks
        providers[str(index)] = provider
    check = _build_jwt_filter(providers) if providers else authentication.build_api_key_filter({})
    route = _build_route(verifiers.format_path(verifier), check)
    context = {"issuers": {jwt.issuer: _describe_claims(jwt) for jwt in verifier.issuers}}
    script = lua_pb2.LuaPerRoute(name=TOKEN_SCRIPT, filter_context=context)
    route.typed_per_filter_config[names.CLAIMS_FILTER].Pack(script, deterministic=True)
    yield route


def _build_provider(jwt: Jwt) -> jwt_pb2.JwtProvider:
    return jwt_pb2.JwtProvider(
        issuer=jwt.issuer,
        audiences=jwt.audiences,
        from_headers=[{"name": "authorization", "value_prefix": "Bearer "}],
        payload_in_metadata="claims",
    )


def _describe_claims(jwt: Jwt) -> dict[str, object]:
    """Return what the token script reads about an issuer."""
    required = [{"name": name, "values": list(values)} for name, values in jwt.required_claims]
    return {"client": jwt.client_claim, "prefix": jwt.client_prefix, "required": required}


def _build_jwt_filter(providers: Mapping[str, jwt_pb2.JwtProvider]) -> jwt_pb2.JwtAuthentication:
    """Return the filter that requires a token from one of the issuers on every request."""
    each = [{"provider_name": name} for name in providers]
    requires = {"requires_any": {"requirements": each}} if each[1:] else each[0]
    # Envoy lets a request pass that matches no rule. An empty prefix matches every path.
    rules = [{"match": {"prefix": ""}, "requires": requires}]
    return jwt_pb2.JwtAuthentication(providers=providers, rules=rules)


def _serve_privately(provider: jwt_pb2.JwtProvider, path: str, jwks: str) -> components.Route:
    """Make the provider fetch its key set from the returned route.

    Envoy's config dump shows `local_jwks`, but redacts the credentials of the API key filter. So
    the key set poses as the name of a client, which the route returns as its body.
    """
    provider.remote_jwks.http_uri.CopyFrom(
        key_servers.build_http_uri(f"http://{names.VERIFIER}{path}?key=jwks", names.VERIFIERS)
    )
    lookup = api_key_auth_pb2.ApiKeyAuth(
        credentials=[{"key": "jwks", "client": jwks}],
        key_sources=[{"query": "key"}],
        forwarding={"header": CLIENT_HEADER},
    )
    route = _build_route(path, lookup)
    route.direct_response.body_format.text_format_source.inline_string = _CLIENT
    return route
