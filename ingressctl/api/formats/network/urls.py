"""Parsing, normalization and redaction of InferenceGraph step URLs.

A host may contain uppercase or non-ASCII letters or end with a dot. DNS and the Host header use its
IDNA form, so a host that has none is invalid.
"""

import re
from functools import lru_cache
from typing import NamedTuple
from urllib.parse import SplitResult, urlsplit

DEFAULT_PORTS = {"http": 80, "https": 443}
_MAX_CACHED_LENGTH = 256
_MAX_HOST_LENGTH = 254
"""The longest DNS name, with its final dot. Encoding a longer one takes quadratic time."""


class InvalidUrlError(ValueError):
    """The URL cannot be called. The message is a clause that starts with "it" or "its"."""


class ParsedUrl(NamedTuple):
    """The parts of a URL. `authority` is the Host header; `userinfo` is still escaped."""

    scheme: str
    host: str
    port: int
    authority: bytes
    path: str
    query: str
    userinfo: str


def parse(url: str) -> ParsedUrl:
    """Parse an http or https URL. Raises InvalidUrlError."""
    try:
        parts = urlsplit(url)
        port = parts.port
        url.encode()
    except ValueError as error:
        detail = "" if "@" in url else f" ({error})"  # the error could quote part of a password
        raise InvalidUrlError(f"it is not a URL{detail}") from None
    if parts.scheme not in DEFAULT_PORTS:
        raise InvalidUrlError("its scheme is neither http nor https")
    if not parts.hostname:
        raise InvalidUrlError("it has no host")
    if port == 0:
        raise InvalidUrlError("its port is 0")
    userinfo, _, authority = parts.netloc.rpartition("@")
    if _ESCAPE.search(userinfo):
        raise InvalidUrlError("its credentials contain an invalid percent escape")
    _check_escapes(parts)
    host = _encode_host(parts.hostname)
    if not authority.isascii():
        authority = host if port is None else f"{host}:{port}"
    default = DEFAULT_PORTS[parts.scheme]
    return ParsedUrl(
        parts.scheme,
        host,
        port or default,
        authority.encode(),
        parts.path,
        parts.query,
        userinfo,
    )


def get_host(url: str) -> str:
    """Return the URL's normalized host, or "" if the URL is invalid."""
    return _get_host_cached(url) if len(url) <= _MAX_CACHED_LENGTH else _get_host(url)


def _get_host(url: str) -> str:
    try:
        return parse(url).host.lower().removesuffix(".")
    except InvalidUrlError:
        return ""


def join_host_port(host: str, port: int) -> str:
    """Return ``HOST:PORT``, with an IPv6 address in brackets."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


_get_host_cached = lru_cache(maxsize=8192)(_get_host)


def redact(url: str) -> str:
    """Mask the credentials in a URL.

    In an invalid URL the end of the password is unknown, so mask up to the last @.
    """
    try:
        parse(url)
    except InvalidUrlError:
        scheme, slashes, rest = url.partition("//")
        _, at, after = rest.rpartition("@")
        return f"{scheme}{slashes}***@{after}" if at else url
    return _LOGIN.sub("***@", url)


_NOT_IN_HOST = re.compile(r"[{}|\\^`]")
_LOGIN = re.compile("(?<=//)[^/?#]*@")
_ESCAPE = re.compile("%(?![0-9A-Fa-f]{2}).{0,2}", re.DOTALL)


def _check_escapes(parts: SplitResult) -> None:
    """Raise InvalidUrlError for a bad percent escape. The query is never decoded or checked."""
    for part in (parts.netloc, parts.path, parts.fragment):
        if found := _ESCAPE.search(part):
            raise InvalidUrlError(f"it contains the invalid percent escape {found[0]!r}")


def _encode_host(host: str) -> str:
    """Return the IDNA form. Raises InvalidUrlError for an empty, long or invalid label."""
    if len(host) > _MAX_HOST_LENGTH:
        raise InvalidUrlError(f"its host has {len(host):,} characters, more than a DNS name can")
    try:
        name = host.encode("idna").decode()
    except UnicodeError as error:
        reason = str(error).rpartition("UnicodeError: ")[2].rstrip(")")
        raise InvalidUrlError(f"its host {host!r} is invalid ({reason})") from None
    if any(letter <= " " or letter == "\x7f" for letter in name):
        raise InvalidUrlError(f"its host {host!r} is invalid (it contains spaces)")
    if found := _NOT_IN_HOST.search(name):  # usually a placeholder that was not expanded
        raise InvalidUrlError(f"its host {host!r} is invalid (it contains {found[0]!r})")
    return name
