"""Responses that bypass the handler: health probes, wrong methods and path redirects."""

import posixpath

from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.interfaces import Request, Response
from ingressctl.dataplane.http.server.settings import ServerBehavior

TEXT = (b"content-type", b"text/plain; charset=utf-8")
ALLOW = (b"allow", b"POST")
ONLY_POST = "only POST is allowed"


def respond(request: Request, behavior: ServerBehavior, *, unready: bool) -> Response | None:
    """Return the built-in response, or None if the request should go to the handler."""
    target, post = request.target, request.method == b"POST"
    if target == b"/" and post:
        return None  # the common case
    path = _extract_path(target)
    if path == b"/readyz":
        return Response(503, (TEXT,), b"shutting down\n") if unready else Response(200, (), b"")
    if behavior.only_post and not post:
        if path in _LIVENESS_PATHS and request.method in (b"GET", b"HEAD"):
            return Response(200, (), b"")
        return Response(405, (wire.JSON, ALLOW), wire.encode_error_body(ONLY_POST))
    if not behavior.keeps_double_slashes and b"//" in path:
        return Response(307, ((b"location", _normalize_target(target)),), b"")
    return None


def _extract_path(target: bytes) -> bytes:
    """Return the path of a request target, which may be an absolute URL."""
    if not target.startswith(b"/"):
        target = b"/" + target.partition(b"://")[2].partition(b"/")[2]
    return target.partition(b"?")[0].partition(b"#")[0]


def _normalize_target(target: bytes) -> bytes:
    """Remove double slashes and dot segments, as KServe's router does."""
    path, mark, query = target.partition(b"?")
    cleaned = b"/" + posixpath.normpath(path).lstrip(b"/")
    slash = b"/" if path.endswith(b"/") and cleaned != b"/" else b""
    return cleaned + slash + mark + query


_LIVENESS_PATHS = frozenset((b"/livez", b"/healthz"))
