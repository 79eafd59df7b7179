"""Check an access policy against the administrator's settings and its Secrets."""

from collections.abc import Callable, Iterator

from ingressctl.api.access import credentials, settings
from ingressctl.api.formats.network import key_servers
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.access import policy
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Access
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes

REASONS = {
    codes.INVALID_ACCESS_SETTING: "AccessPolicyInvalid",
    codes.UNUSABLE_KEY_SECRET: "AccessSecretInvalid",
    codes.ACCESS_NOT_ENFORCEABLE: "AccessPolicyNotSupported",
    codes.AUTHENTICATION_REQUIRED: "AuthenticationRequired",
    codes.KNATIVE_HOST_UNPROTECTED: "AccessPolicyNotEnforced",
    codes.UNPROTECTED_ROUTE_WITHHELD: "ProtectionNotEnforced",
    codes.FOREIGN_BACKEND_EXPOSED: "BackendNotPublic",
    codes.BACKEND_AUTHENTICATION_IGNORED: "ProtectionNotEnforced",
    codes.GATEWAY_NOT_CONFIGURED: "GatewayNotConfigured",
    codes.GATEWAY_CHOICE_REFUSED: "GatewayNotAllowed",
}
"""The reason in the owner's condition, for each finding that makes the owner not Ready."""


def restrict_key_server(access: Access, reader: Reader) -> Access:
    """Return a policy that denies all requests if it names a key server that is not listed."""
    uris = [jwt.jwks_uri for jwt in access.jwts if jwt.jwks_uri]
    if not uris:
        return access
    try:
        servers = configmaps.parse_key_servers(reader.kserve_config("ingress"))
    except configmaps.ConfigError:
        servers = ()
    uri = next((uri for uri in uris if not key_servers.is_allowed(uri, servers)), "")
    if not uri:
        return access
    error = f"{settings.JWT}: an administrator must list {uri} in ingress.jwtKeyServers"
    return replace(access, jwt=None, error=error)


def find_problems(access: Access, reader: Reader) -> Iterator[Finding]:
    """Report invalid settings and Secrets, for which the gateway denies requests."""
    if access.error:
        yield Finding.of(
            codes.INVALID_ACCESS_SETTING,
            access.holder,
            path="metadata.annotations",
            text=access.error,
        )
        return
    for name, parse in (
        (access.api_keys, credentials.parse_api_keys),
        *dict.fromkeys((jwt.jwks_secret, credentials.parse_jwks) for jwt in access.jwts),
    ):
        if not name:
            continue
        ref = policy.get_secret_ref(access, name)
        secret = reader.get(ref)
        if secret is None and not presence.is_listed(ref.group_kind, reader):
            yield Finding.of(codes.KEY_SECRET_NOT_IN_INPUT, access.holder, secret=str(ref))
        elif text := _check_secret(secret, parse):
            yield Finding.of(
                codes.UNUSABLE_KEY_SECRET, access.holder, ref, secret=str(ref), text=text
            )


def _check_secret(secret: Raw | None, parse: Callable[[Raw], object]) -> str:
    if secret is None:
        return "it does not exist, or its namespace is not in gateway.secretNamespaces"
    try:
        parse(secret)
    except credentials.CredentialsError as error:
        return str(error)
    return ""
