"""Select a proxy as Go's net/http does, and create HTTP sessions that use it."""

import ipaddress
import os
import re

import aiohttp
from yarl import URL

from ingressctl.api import dns
from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.socks import SocksConnector

SOCKS_SCHEMES = ("socks5", "socks5h")
READ_BUFFER_BYTES = 1 << 21

_HOST_PORT = re.compile(r"(\[.*\]|[^:]*):(\d*)")


def parse_url(text: str, field: str, schemes: tuple[str, ...] = ("http", "https")) -> URL:
    """Parse a URL or HOST:PORT. The error omits the text, which may contain a password."""
    error = KubeconfigError(f"{field} must be a URL with one of the schemes {', '.join(schemes)}")
    try:
        url = URL(text if "://" in text else f"http://{text}")
        host = (url.host or "").encode("idna")
    except ValueError:
        raise error from None
    if not host or url.scheme not in schemes:
        raise error
    return url


def select_proxy(server: URL, proxy_url: str = "") -> URL | None:
    """Return `proxy_url` if it is set, else the proxy that the environment sets for `server`."""
    field = "proxy-url"
    if not proxy_url and not _is_excluded(server):
        field = f"{server.scheme.upper()}_PROXY"
        proxy_url = _get_variable(field)
    return parse_url(proxy_url, field, ("http", "https", *SOCKS_SCHEMES)) if proxy_url else None


def create_session(proxy: URL | None) -> aiohttp.ClientSession:
    """Create a session without a connection limit, because each watch occupies a connection."""
    connector: aiohttp.TCPConnector
    if proxy and proxy.scheme in SOCKS_SCHEMES:
        connector, proxy = SocksConnector(proxy, limit=0), None
    else:
        connector = aiohttp.TCPConnector(limit=0)
    jar = aiohttp.DummyCookieJar()  # a pod could set a cookie through the API server's proxy
    return aiohttp.ClientSession(
        connector=connector, proxy=proxy, read_bufsize=READ_BUFFER_BYTES, cookie_jar=jar
    )


def is_loopback(server: URL) -> bool:
    """Return whether the URL names this machine."""
    address = dns.parse_address(server.host or "")
    return address.is_loopback if address else server.host == "localhost"


def _get_variable(name: str) -> str:
    return os.environ.get(name) or os.environ.get(name.lower(), "")


def _is_excluded(server: URL) -> bool:
    entries = (entry.strip() for entry in _get_variable("NO_PROXY").lower().split(","))
    return is_loopback(server) or any(_is_match(entry, server) for entry in entries if entry)


def _is_match(entry: str, server: URL) -> bool:
    if entry == "*":
        return True
    if match := _HOST_PORT.fullmatch(entry):
        if match[2] not in ("", str(server.port)):
            return False
        entry = match[1].strip("[]")
    host = server.raw_host or ""
    if address := dns.parse_address(host):
        try:
            return address in ipaddress.ip_network(entry, strict=False)
        except ValueError:
            return False
    if entry.startswith((".", "*.")):
        return host.endswith(entry.removeprefix("*"))
    return host == entry or host.endswith(f".{entry}")
