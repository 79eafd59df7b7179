"""The URLs from which the gateway may fetch JWT signing keys.

A tenant's URL makes the gateway send a request, so the syntax is narrow enough that every parser
reads the same host and path.
"""

import re
from collections.abc import Iterable
from typing import NamedTuple

from ingressctl.api import dns

MAX_LENGTH = 1024

_URL = re.compile(
    r"(?P<scheme>https?)://(?P<host>[a-z0-9.-]+)(?::(?P<port>[1-9][0-9]{0,4}))?"
    r"(?P<path>(?:/[\w.~@:-]+)*/?)(?P<query>\?[\w.~=&-]+)?",
    re.ASCII,
)


class KeyUrl(NamedTuple):
    """The parts of a URL that an allowed key server must match."""

    is_https: bool
    host: str
    port: int
    segments: tuple[str, ...]


def parse_url(text: str) -> KeyUrl:
    """Parse the URL of a key set or a key server. Raises ValueError."""
    match = _URL.fullmatch(text) if len(text) <= MAX_LENGTH else None
    if match is not None:
        is_https = match["scheme"] == "https"
        port = int(match["port"] or (443 if is_https else 80))
        segments = tuple(filter(None, match["path"].split("/")))
        has_dot_segment = any(not segment.strip(".") for segment in segments)
        if port <= 65535 and not has_dot_segment and not dns.subdomain_fault(match["host"]):
            return KeyUrl(is_https, match["host"], port, segments)
    raise ValueError(
        "not a supported URL; use https://host[:port]/path with a lower-case host, and without "
        "credentials, escapes or dot segments"
    )


def check_server(text: str) -> str:
    """Return an entry of the administrator's list. Raises ValueError."""
    parse_url(text)
    if "?" in text:
        raise ValueError("a key server is a URL prefix; remove the query")
    return text


def is_allowed(uri: str, servers: Iterable[str]) -> bool:
    """Return whether a URL has the origin of a listed server and lies below its path."""
    url = parse_url(uri)
    return any(
        url._replace(segments=url.segments[: len(server.segments)]) == server
        for server in map(parse_url, servers)
    )
