"""The CORS policy in the ingress settings and in a service's annotation.

The limits are those of Gateway API, the strictest of the gateways.
"""

import re
from functools import lru_cache
from typing import Annotated, Literal, Self

from pydantic import (
    AfterValidator,
    Field,
    StrictBool,
    StrictInt,
    StrictStr,
    ValidationError,
    model_validator,
)

from ingressctl.api import dns
from ingressctl.api.formats.annotation_values import InvalidValueError
from ingressctl.api.formats.messages import pydantic_errors
from ingressctl.api.kserve.config.closed_model import ClosedModel

ANNOTATION = "ingressctl.dev/cors"

MAX_ITEMS = 64
MAX_LENGTH = 16_384

_ORIGIN = re.compile(r"(?P<scheme>https?)://(?:\*\.)?(?P<host>[^:/]+)(?::(?P<port>[1-9][0-9]*))?")
_DEFAULT_PORTS = {"http": ":80", "https": ":443"}
_HEADER = re.compile(r"\*|[A-Za-z0-9][A-Za-z0-9_.-]{0,255}")


class CorsError(InvalidValueError):
    """A CORS annotation is invalid."""

    def __init__(self, problem: str) -> None:
        remedy = 'use a comma-separated list of origins, a JSON policy, or "" to turn CORS off'
        super().__init__(problem, remedy)


def _normalize_origin(text: str) -> str:
    """Return the origin as a browser sends it: in lower case, without a default port."""
    origin = text.lower()
    if origin == "*":
        return origin
    match = _ORIGIN.fullmatch(origin) if len(origin) <= dns.SUBDOMAIN_LIMIT else None
    if match is None or dns.subdomain_fault(match["host"]) or int(match["port"] or 0) > 65535:
        raise ValueError(
            f"{text[:100]!r} is not an origin; use https://app.example.com, "
            "https://*.example.com or *, without a path or trailing slash"
        )
    return origin.removesuffix(_DEFAULT_PORTS[match["scheme"]])


def _check_header(name: str) -> str:
    if not _HEADER.fullmatch(name):
        raise ValueError(f"{name[:100]!r} is not a header name; list each header separately")
    return name


def _deduplicate(items: tuple[str, ...]) -> tuple[str, ...]:
    """Remove repeated items, and all others if one is "*". Gateway API rejects both."""
    return ("*",) if "*" in items else tuple(dict.fromkeys(items))


_Origin = Annotated[StrictStr, AfterValidator(_normalize_origin)]
_Header = Annotated[StrictStr, AfterValidator(_check_header)]
_Method = Literal["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]
_LIMIT, _UNIQUE = Field(max_length=MAX_ITEMS), AfterValidator(_deduplicate)


class CorsConfig(ClosedModel):
    """A CORS policy, with the field names of Gateway API. Without origins, CORS is off."""

    allowOrigins: Annotated[tuple[_Origin, ...], _LIMIT, _UNIQUE]
    allowMethods: Annotated[tuple[_Method, ...], _LIMIT, _UNIQUE] = ("GET", "POST")
    allowHeaders: Annotated[tuple[_Header, ...], _LIMIT, _UNIQUE] = (
        "Authorization",
        "Content-Type",
    )
    exposeHeaders: Annotated[tuple[_Header, ...], _LIMIT, _UNIQUE] = ()
    allowCredentials: StrictBool = False
    maxAge: Annotated[StrictInt, Field(ge=0, le=86400)] = 0

    @model_validator(mode="after")
    def _reject_wildcards_with_credentials(self) -> Self:
        for field in ("allowOrigins", "allowHeaders", "exposeHeaders"):
            if self.allowCredentials and "*" in getattr(self, field):
                raise ValueError(f"allowCredentials cannot be combined with * in {field}")
        return self


@lru_cache(maxsize=256)
def parse_annotation(text: str) -> CorsConfig:
    """Parse a JSON policy or a comma-separated list of origins. Raises CorsError."""
    if len(text) > MAX_LENGTH:
        raise CorsError(f"it has {len(text):,} characters; the limit is {MAX_LENGTH:,}")
    try:
        if text.lstrip().startswith("{"):
            return CorsConfig.model_validate_json(text)
        origins = filter(None, map(str.strip, text.split(",")))
        return CorsConfig(allowOrigins=tuple(origins))
    except ValidationError as error:
        detail = error.errors(include_url=False)[0]
        field = f"{detail['loc'][0]}: " if detail["loc"] else ""
        raise CorsError(f"{field}{pydantic_errors.get_message(detail)}") from None
