"""The annotations that require authentication and limit the request rate."""

import re
from collections.abc import Callable, Iterator, Mapping
from functools import lru_cache
from typing import Annotated, NamedTuple, Self

from pydantic import (
    AfterValidator,
    BeforeValidator,
    Field,
    StrictStr,
    ValidationError,
    model_validator,
)
from pydantic_core import from_json

from ingressctl.api import dns
from ingressctl.api.formats.messages import pydantic_errors
from ingressctl.api.formats.network import key_servers
from ingressctl.api.kserve.config.closed_model import ClosedModel

_PREFIX = "ingressctl.dev/"
API_KEYS = f"{_PREFIX}api-keys"
JWT = f"{_PREFIX}jwt"
RATE_LIMIT = f"{_PREFIX}rate-limit"
CLIENT_RATE_LIMIT = f"{_PREFIX}client-rate-limit"
IN_CLUSTER = f"{_PREFIX}protect-in-cluster"
ANNOTATIONS = (API_KEYS, JWT, RATE_LIMIT, CLIENT_RATE_LIMIT, IN_CLUSTER)

MAX_LENGTH = 8192
MAX_ISSUERS = 8
MAX_REQUESTS = 1_000_000
PERIODS = {"second": 1, "minute": 60, "hour": 3600}

_TOO_LONG = f"use a string of at most {MAX_LENGTH:,} characters"
_UNITS = {"s": 1, "m": 60, "min": 60, "h": 3600, **PERIODS}
_JWT_FORMAT = (
    "expected a JSON object with issuer, audiences, and jwksUri or jwksSecret, or a list of them"
)
_RATE = re.compile(r"([1-9][0-9]{0,6}) ?/ ?([a-z]+)( +shared)?")


class SettingError(ValueError):
    """An annotation is invalid. The message includes the fix."""

    def __init__(self, annotation: str, problem: str) -> None:
        super().__init__(problem)
        self.annotation = annotation


def _check_secret_name(name: str) -> str:
    # The value is not repeated, in case it is a key that was pasted in place of the name.
    if dns.subdomain_fault(name):
        raise ValueError("not the name of a Secret; name one Secret in the same namespace")
    return name


def _check_uri(uri: str) -> str:
    key_servers.parse_url(uri)
    return uri


_Text = Annotated[StrictStr, Field(pattern=r"^[!-~]+( [!-~]+)*$", max_length=512)]
_Values = Annotated[
    tuple[_Text, ...],
    Field(min_length=1, max_length=64),
    BeforeValidator(lambda value: [value] if isinstance(value, str) else value),
]


class JwtConfig(ClosedModel):
    """The tokens that a service accepts from one issuer. `clientClaim` holds the client's name."""

    issuer: _Text
    audiences: Annotated[tuple[_Text, ...], Field(min_length=1, max_length=16)]
    jwksUri: Annotated[StrictStr, AfterValidator(_check_uri)] = ""
    jwksSecret: Annotated[StrictStr, AfterValidator(_check_secret_name)] = ""
    clientClaim: _Text = "sub"
    clientPrefix: _Text = ""
    requiredClaims: Annotated[Mapping[_Text, _Values], Field(max_length=16)] = {}

    @model_validator(mode="after")
    def _require_one_key_source(self) -> Self:
        if bool(self.jwksUri) == bool(self.jwksSecret):
            raise ValueError("set either jwksUri or jwksSecret")
        return self


class Rate(NamedTuple):
    """A number of requests per period, for each gateway pod or shared between them."""

    requests: int
    seconds: int
    is_shared: bool


class AccessSettings(NamedTuple):
    """An object's parsed annotations."""

    api_keys: str | None
    jwt: tuple[JwtConfig, ...] | None
    limit: Rate | None
    client_limit: Rate | None
    in_cluster: bool | None


def parse(annotations: Mapping[str, object]) -> AccessSettings | None:
    """Return the settings, or None if there are none. Raises SettingError."""
    found = tuple(_select_annotations(annotations))
    return _parse(found) if found else None


def _select_annotations(annotations: Mapping[str, object]) -> Iterator[tuple[str, str]]:
    for key in ANNOTATIONS:
        if key not in annotations:
            continue
        value = annotations[key]
        if not isinstance(value, str) or len(value) > MAX_LENGTH:  # keeps the cache small
            raise SettingError(key, _TOO_LONG)
        yield key, value


def parse_value(key: str, text: str) -> object:
    """Parse one annotation, whatever the others are. Raises ValueError."""
    if len(text) > MAX_LENGTH:
        raise ValueError(_TOO_LONG)
    return _PARSERS[key](text.strip())


@lru_cache(maxsize=1024)
def _parse(pairs: tuple[tuple[str, str], ...]) -> AccessSettings | None:
    values = {}
    for key, text in pairs:
        try:
            values[key] = parse_value(key, text)
        except ValueError as error:
            raise SettingError(key, str(error)) from None
    settings = AccessSettings(*map(values.get, ANNOTATIONS))  # type: ignore[arg-type]
    if settings.api_keys or settings.jwt:
        return settings
    if settings.client_limit:
        raise SettingError(CLIENT_RATE_LIMIT, f"clients have no names; add {API_KEYS} or {JWT}")
    if settings.in_cluster and not settings.limit:
        raise SettingError(IN_CLUSTER, f"nothing to enforce; add {API_KEYS}, {JWT} or {RATE_LIMIT}")
    return settings if settings.limit else None


def _parse_jwt(text: str) -> tuple[JwtConfig, ...]:
    try:
        value = from_json(text)
    except ValueError as error:
        raise ValueError(f"Invalid JSON: {error} ({_JWT_FORMAT})") from None
    if not isinstance(value, list):
        return (_parse_issuer(value, ""),)
    if not 0 < len(value) <= MAX_ISSUERS:
        raise ValueError(f"the list has {len(value):,} issuers; use 1 to {MAX_ISSUERS}")
    configs = tuple(_parse_issuer(item, f"[{index}]") for index, item in enumerate(value))
    issuers = [config.issuer for config in configs]
    for issuer in issuers:
        if issuers.count(issuer) > 1:
            raise ValueError(f"issuer {issuer} is listed twice; put all its audiences in one entry")
    return configs


def _parse_issuer(value: object, position: str) -> JwtConfig:
    try:
        return JwtConfig.model_validate(value)
    except ValidationError as error:
        detail = error.errors(include_url=False)[0]
        path = ".".join(filter(None, (position, *map(str, detail["loc"][:1]))))
        field = f"{path}: " if path else ""
        raise ValueError(f"{field}{pydantic_errors.get_message(detail)} ({_JWT_FORMAT})") from None


def _parse_rate(text: str) -> Rate:
    match = _RATE.fullmatch(text)
    if match is None or match[2] not in _UNITS or int(match[1]) > MAX_REQUESTS:
        raise ValueError(
            f"{text[:100]!r} is not a rate; use 1 to {MAX_REQUESTS} requests per second, minute "
            "or hour, such as 600/minute, or 600/minute shared for all gateway pods together"
        )
    return Rate(int(match[1]), _UNITS[match[2]], is_shared=bool(match[3]))


def _parse_boolean(text: str) -> bool:
    if text.lower() not in ("true", "false"):
        raise ValueError(f'{text[:100]!r} is not a boolean; use "true" or "false"')
    return text.lower() == "true"


_PARSERS: Mapping[str, Callable[[str], object]] = {
    API_KEYS: _check_secret_name,
    JWT: _parse_jwt,
    RATE_LIMIT: _parse_rate,
    CLIENT_RATE_LIMIT: _parse_rate,
    IN_CLUSTER: _parse_boolean,
}
