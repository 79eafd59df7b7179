"""Apply a rule's filters to get the host, path and headers that the backend receives."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING

from ingressctl.api.formats import re2
from ingressctl.core.model import Filter, RewriteHost, RewritePath, SetHeaders

if TYPE_CHECKING:
    from ingressctl.core.table import Request, TableMatch

_DOTS = re.compile(r"/(?:\.|%2[eE]){1,2}(?:/|$)")


def normalize_path(path: str) -> str:
    """Resolve ``.`` and ``..`` segments, as gateways do before forwarding."""
    if not _DOTS.search(path):
        return path
    kept: list[str] = []
    elements = path.split("/")[1:]
    for index, element in enumerate(elements):
        plain = re.sub("%2e", ".", element, flags=re.IGNORECASE)
        if plain not in (".", ".."):
            kept.append(element)
            continue
        if plain == "..":
            del kept[-1:]
        if index == len(elements) - 1:
            kept.append("")
    return "/" + "/".join(kept)


def apply(
    request: Request, filters: tuple[Filter, ...], winning_match: TableMatch | None
) -> tuple[str, str, Mapping[str, str]]:
    """Apply the filters in order and return the host, path (with query) and headers."""
    bare, mark, query = request.path.partition("?")
    host, path = request.host, normalize_path(bare) + mark + query
    headers = dict(request.headers)
    for item in filters:
        if isinstance(item, RewriteHost):
            host = item.host
        elif isinstance(item, RewritePath):
            path = rewrite_path(path, item, winning_match)
        elif isinstance(item, SetHeaders):
            host = set_headers(headers, item, host)
    return host, path, headers


def set_headers(headers: dict[str, str], item: SetHeaders, host: str) -> str:
    """Modify `headers` in place and return the resulting Host."""
    for name, value in item.headers:
        if name.lower() in ("host", ":authority"):
            host = value
        else:
            headers[name.lower()] = value
    for name, value in item.add:
        before = headers.get(name.lower())
        headers[name.lower()] = value if before is None else f"{before},{value}"
    for name in item.remove:
        headers.pop(name.lower(), None)
    return host


def rewrite_path(path: str, rewrite: RewritePath, winning_match: TableMatch | None) -> str:
    """Apply a path rewrite, preserving the query string."""
    bare, mark, query = path.partition("?")
    if rewrite.kind == "regex":
        return re2.replace_all(rewrite.pattern, rewrite.value, bare) + mark + query
    path_match = winning_match.match.path if winning_match else None
    matched = path_match.value if path_match is not None and path_match.kind != "regex" else bare
    if rewrite.kind == "full" or path_match is None:
        return rewrite.value + mark + query
    if winning_match is not None and winning_match.prefix == "character":
        return rewrite.value + bare[len(matched) :] + mark + query
    rest = bare[len(matched.rstrip("/")) :]
    joined = rewrite.value.rstrip("/") + rest if rest else rewrite.value
    return (joined or "/") + mark + query
