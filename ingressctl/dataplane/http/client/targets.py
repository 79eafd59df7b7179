"""Conversion of URLs and redirect locations to call targets."""

from base64 import b64encode
from urllib.parse import quote, unquote_to_bytes, urljoin

from ingressctl.api.formats.network import urls
from ingressctl.dataplane.http.interfaces import Target

H2C = frozenset({"kubernetes.io/h2c", "h2c"})


class InvalidTargetError(ValueError):
    """The URL cannot be used as a call target."""


def parse_target(url: str, *, path: str = "", protocol: str = "") -> Target:
    """Build a target from a URL, optionally overriding its path. Raises InvalidTargetError."""
    try:
        parsed = urls.parse(url)
    except urls.InvalidUrlError as error:
        raise InvalidTargetError(f"its URL cannot be called: {error}") from None
    return Target(
        host=parsed.host,
        port=parsed.port,
        path=_encode_request_target(path or parsed.path, "" if path else parsed.query),
        authority=parsed.authority,
        tls=parsed.scheme == "https",
        h2c=protocol in H2C,
        authorization=_encode_basic_auth(parsed.userinfo),
    )


def _encode_basic_auth(userinfo: str) -> bytes:
    """Return the Authorization value for a URL's credentials, or b"" if it has none."""
    if not userinfo:
        return b""
    name, _, password = userinfo.partition(":")
    return b"Basic " + b64encode(unquote_to_bytes(name) + b":" + unquote_to_bytes(password))


def _encode_request_target(path: str, query: str) -> bytes:
    """Join the path and query, escaping characters that are invalid in a request line."""
    request_target = f"{path}?{query}" if query else path
    if not request_target.startswith("/"):
        request_target = f"/{request_target}"
    return quote(request_target, safe="/?:@!$&'()*+,;=%-._~[]|^").encode()


def resolve_redirect(url: str, location: str) -> str:
    """Resolve a Location header against the URL. Return it unchanged if it does not parse."""
    try:
        return urljoin(url, location)
    except ValueError:
        return location
