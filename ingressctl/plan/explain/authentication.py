"""Decide whether the built-in gateway accepts a request's credentials. No result contains a key."""

import re
from collections.abc import Callable, Mapping
from datetime import datetime
from http import HTTPStatus

from ingressctl.api.access import claims, credentials
from ingressctl.api.access.credentials import CredentialsError
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.core.access import policy
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Access
from ingressctl.core.snapshot import Reader

_BEARER = "Bearer "
_DENIED = int(HTTPStatus.UNAUTHORIZED)


class Authentication(Record):
    """The result of a policy for one request. `status` is 0 unless the request is denied."""

    access: Access
    status: int = 0
    client: str = ""
    detail: str = ""
    """The reason for the denial, or what could not be verified."""


def authenticate(
    access: Access, headers: Mapping[str, str], reader: Reader, now: datetime
) -> Authentication:
    """Evaluate a policy for the request headers."""
    if access.error:
        return Authentication(access, _DENIED, detail=access.error)
    if not access.requires_credentials:
        return Authentication(access)
    bearer = headers.get("authorization", "")
    if not access.jwt or (access.api_keys and not re.fullmatch(policy.BEARER_JWT, bearer)):
        return _check_api_key(access, headers, reader)
    if not (access.api_keys and headers.get("x-api-key")):
        return _check_token(access, bearer, reader, now)
    by_key = _check_api_key(access, headers, reader)
    return _check_token(access, bearer, reader, now) if by_key.status else by_key


def _check_api_key(access: Access, headers: Mapping[str, str], reader: Reader) -> Authentication:
    sent = (headers.get(name, "").removeprefix(_BEARER) for name in policy.KEY_HEADERS)
    key = next(filter(None, sent), "")
    if not key:
        detail = "no credentials; send them with -H 'Authorization: Bearer KEY'"
        return Authentication(access, _DENIED, detail=detail)
    if key.lower().startswith(_BEARER.lower()):
        return Authentication(access, _DENIED, detail="write Bearer once, in this letter case")
    try:
        clients = _read_secret(access, access.api_keys, credentials.parse_api_keys, reader)
    except CredentialsError as error:
        return Authentication(access, _DENIED, detail=str(error))
    if clients is None:
        return Authentication(access, detail=f"not verified: {_describe_unknown(access.api_keys)}")
    if key not in clients:
        return Authentication(access, _DENIED, detail=f"the key is not in Secret {access.api_keys}")
    return Authentication(access, client=clients[key])


def _check_token(access: Access, bearer: str, reader: Reader, now: datetime) -> Authentication:
    from ingressctl.api.access import tokens  # noqa: PLC0415 - cryptography is slow to import

    if not bearer.startswith(_BEARER):
        detail = "no credentials; send them with -H 'Authorization: Bearer TOKEN'"
        return Authentication(access, _DENIED, detail=detail)
    token, issuers = bearer.removeprefix(_BEARER), {jwt.issuer: jwt for jwt in access.jwts}
    try:
        jwt = issuers[tokens.select_issuer(token, issuers)]
        jwks, unknown = None, f"its keys are at {jwt.jwks_uri}"
        if jwt.jwks_secret:
            jwks = _read_secret(access, jwt.jwks_secret, credentials.parse_jwks, reader)
            unknown = _describe_unknown(jwt.jwks_secret)
        payload = tokens.verify(token, jwt.issuer, jwt.audiences, jwks, now)
    except CredentialsError as error:
        return Authentication(access, _DENIED, detail=str(error))
    except tokens.TokenError as error:
        return Authentication(access, error.status, detail=str(error))
    for name, values in jwt.required_claims:
        if not claims.has_value(payload, name, values):
            detail = f"the token's claim {name} has none of the values {', '.join(values)}"
            return Authentication(access, int(HTTPStatus.FORBIDDEN), detail=detail)
    client = claims.get_client(payload, jwt.client_claim)
    detail = "" if jwks else f"signature not verified: {unknown}"
    return Authentication(access, 0, client and f"{jwt.client_prefix}{client}", detail)


def _read_secret[T](
    access: Access, name: str, parse: Callable[[Raw], T], reader: Reader
) -> T | None:
    """Return None if the Secret may exist but is not in the input. Raises CredentialsError."""
    ref = policy.get_secret_ref(access, name)
    secret = reader.get(ref)
    if secret is None:
        if presence.is_listed(ref.group_kind, reader):
            raise CredentialsError(f"{ref} does not exist")
        return None
    try:
        return parse(secret)
    except CredentialsError as error:
        raise CredentialsError(f"{ref} cannot be used: {error}") from None


def _describe_unknown(secret: str) -> str:
    return f"Secret {secret} is not in the input"
