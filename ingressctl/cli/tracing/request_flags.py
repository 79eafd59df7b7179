"""The flags that describe the request to trace."""

import re
from dataclasses import dataclass, field
from typing import Annotated
from urllib.parse import urlsplit

import typer

from ingressctl.api import dns
from ingressctl.cli.exit_status import CommandError
from ingressctl.core.table import Request
from ingressctl.plan.explain.hints import addresses

_TOKEN = re.compile(r"[-!#$%&'*+.^_`|~0-9A-Za-z]+")
"""A valid method or header name (RFC 9110, section 5.6.2)."""

_HOST = re.compile(r"[^\x00-\x20\x7f/?#@\\<>^`{|}\"]+")
"""A valid Host header. Gateways accept more than DNS names, so this is lenient."""


@dataclass(frozen=True, slots=True)
class RequestFlags:
    """The request's headers and method."""

    header: Annotated[
        list[str],
        typer.Option("-H", "--header", metavar="NAME:VALUE", help="Request header (repeatable)."),
    ] = field(default_factory=list)
    method: Annotated[
        str,
        typer.Option(
            "-X", "--method", metavar="METHOD", help="HTTP method [default: GET, POST with -d]."
        ),
    ] = ""


def parse_request(url: str, headers: list[str], method: str) -> Request:
    """Build a request from the URL, -H and -X values. Raises CommandError."""
    try:
        parts = urlsplit(url if "://" in url else f"http://{url}")
        port = parts.port or 0
    except ValueError as error:
        raise CommandError.of(f"{url!r} is not a URL: {error}", "use http://HOST/PATH") from None
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise CommandError.of(f"{url!r} is not an http or https URL", "use http://HOST/PATH")
    if not _TOKEN.fullmatch(method):
        raise CommandError.of(f"invalid -X value {method!r}", "use a method such as GET")
    host_error = _validate_host(parts.hostname)
    if host_error:
        raise CommandError.of(
            f"{parts.hostname!r} is not a valid host: {host_error}",
            "use http://HOST/PATH with a name such as model.example.com",
        )
    header_map = dict(parse_header(text) for text in headers)
    host = header_map.pop("host", parts.netloc.rpartition("@")[2])
    if not _HOST.fullmatch(host):
        raise CommandError.of(
            f"{host!r} is not a valid host", "use a name such as model.example.com"
        )
    path = parts.path or "/"
    return Request(
        method.upper(),
        host,
        f"{path}?{parts.query}" if parts.query else path,
        header_map,
        scheme="https" if parts.scheme == "https" else "http",
        port=port,
    )


def has_forwarded_port(url: str, request: Request) -> bool:
    """Return whether a valid URL only gives an address and port at which a gateway is reached."""
    address = urlsplit(url if "://" in url else f"http://{url}").hostname or ""
    return bool(request.port) and (address != request.bare_host or addresses.is_address(address))


def _validate_host(host: str) -> str:
    """Return an error message, or "" if the host is an IP address or DNS name."""
    return "" if dns.is_address(host) else dns.subdomain_fault(host.removesuffix("."))


def parse_header(text: str) -> tuple[str, str]:
    """Split a header into name and value. Errors omit the text, which may contain an API key."""
    name, colon, value = text.partition(":")
    name = name.strip().lower()
    if not colon or not _TOKEN.fullmatch(name):
        raise CommandError.of(
            "invalid -H value: it does not start with a header name and a colon",
            "use -H 'name: value'",
        )
    if unprintable := [character for character in value if not character.isprintable()]:
        raise CommandError.of(
            f"invalid -H value: header {name} contains the character {unprintable[0]!r}",
            "remove that character",
        )
    return name, value.strip()
