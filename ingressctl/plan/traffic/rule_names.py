"""Name rules by what a client sends, and backends by their short names, on every provider alike."""

import re

from ingressctl.api.refs import Ref
from ingressctl.core.model import HeaderMatch
from ingressctl.core.table import MODEL_HEADER, Request, TableMatch
from ingressctl.plan.describe import route_rows
from ingressctl.plan.traffic.model import Destination

ANY_REQUEST = "/*"

_OPERATORS = {"exact": ": {}", "prefix": ": {}*", "regex": ": ~{}", "present": ""}
_DEFAULT_PORT = re.compile(r"(?<=[\w-]):80(?=[(, ]|$)")
"""Matches the port in ``iris:80`` and ``iris:80(v1)``, but not in ``iris:8080``."""


def name_rule(destination: Destination, *, with_grpc: bool = True) -> str:
    """Format the match that selected a destination, as in ``/v1/*, X-User: me``."""
    for match in destination.rule.matches:
        if route_rows.format_match(match) == destination.match:
            return name_match(match, with_grpc=with_grpc)
    return destination.match


def name_match(match: TableMatch, *, with_grpc: bool = True) -> str:
    """Format a match by what a client sends, as in ``/v1/*, X-User: me``."""
    headers = [item for item in match.match.headers if item.name not in route_rows.HOST_HEADERS]
    other_headers = [header for header in headers if not route_rows.is_grpc_header(header)]
    # Every model of the model host has the same paths.
    is_for_model = bool(headers) and headers[0].name == MODEL_HEADER
    path = "" if is_for_model else route_rows.format_path(match)

    parts = []
    if match.match.method:
        parts.append(f"{match.match.method} {path}")
    elif path not in ("", ANY_REQUEST):
        parts.append(path)
    parts += map(_format_header, other_headers)
    parts += (f"?{item.name}{_OPERATORS[item.kind].format(item.value)}" for item in match.query)
    parts += (f"not {_format_header(header)}" for header in match.without)
    if with_grpc and len(other_headers) < len(headers):
        parts.append("gRPC")
    return ", ".join(parts) or ANY_REQUEST


def name_request(request: Request) -> str:
    """Format a request like a rule that matches only it, as in ``POST /v1, X-User: me``."""
    target = request.path if request.method == "GET" else f"{request.method} {request.path}"
    parts = [] if target == "/" else [target]
    for name, value in request.headers.items():
        parts.append(_format_header(HeaderMatch(name, "exact", value)))
    return ", ".join(parts) or target


def _format_header(header: HeaderMatch) -> str:
    """Format ``X-User: me``. The name is capitalized, because providers store it differently."""
    name = "model" if header.name == MODEL_HEADER else header.name.title()
    return name + _OPERATORS[header.kind].format(header.value)


def shorten_backends(text: str, owner: Ref) -> str:
    """Omit the owner's namespace and port 80 from the backends in a text."""
    # Matches "iris.team:80" in the namespace team, but not "iris.team.example.com".
    in_own_namespace = rf"(?<![\w./-])([\w-]+)\.{re.escape(owner.namespace)}(?=[:(, ]|$)"
    return _DEFAULT_PORT.sub("", re.sub(in_own_namespace, r"\1", text))
