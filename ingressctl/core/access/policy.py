"""Build the access policy that an object's annotations declare."""

from __future__ import annotations

from ingressctl.api.access import settings
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import SECRET
from ingressctl.core.model import Access, Jwt, RateLimit

CLIENT_HEADER = "x-ingressctl-client"
"""The request header in which the backend receives the authenticated client's name."""

KEY_HEADERS = ("x-api-key", "authorization")
"""The request headers that may carry an API key. The first one present counts."""


def read_declared(obj: Raw) -> Access | None:
    """Return the object's own policy, or None. Invalid settings give a policy with an `error`."""
    annotations = get_mapping(obj.get("metadata"), "annotations")
    try:
        parsed = settings.parse(annotations)
    except settings.SettingError as error:
        is_inside = str(annotations.get(settings.IN_CLUSTER, "false")).strip().lower() != "false"
        return Access(ref_of(obj), in_cluster=is_inside, error=f"{error.annotation}: {error}")
    if parsed is None:
        return None
    return Access(
        ref_of(obj),
        api_keys=parsed.api_keys or "",
        jwt=_convert_jwt(parsed.jwt) if parsed.jwt else None,
        limit=RateLimit(*parsed.limit) if parsed.limit else None,
        client_limit=RateLimit(*parsed.client_limit) if parsed.client_limit else None,
        in_cluster=bool(parsed.in_cluster),
    )


def _convert_jwt(jwt: settings.JwtConfig) -> Jwt:
    return Jwt(jwt.issuer, jwt.audiences, jwt.clientClaim, jwt.jwksSecret, jwt.jwksUri)


def get_secret_ref(access: Access, name: str) -> Ref:
    """Return a Secret that the policy names. It is always in the holder's namespace."""
    return Ref(*SECRET, access.holder.namespace, name)


def list_secrets(access: Access) -> tuple[Ref, ...]:
    """Return the Secrets with the policy's API keys and signing keys."""
    names = (access.api_keys, access.jwt.jwks_secret if access.jwt else "")
    return tuple(get_secret_ref(access, name) for name in names if name)
