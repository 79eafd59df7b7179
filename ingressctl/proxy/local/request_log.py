"""Turn Envoy's access log into one line per request, with the rule and backend that answered."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import Any

from ingressctl.core.model import Service
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.models.host_table import DISPATCH_ROUTE

MAX_PENDING = 4096
"""The number of requests whose other half is still awaited."""

Entry = Mapping[str, Any]


class RequestLog:
    """Reports each request of a client.

    In Knative mode a request passes Envoy twice. The rule is that of the public listener, and the
    revision is chosen on the local one, so the two entries are joined by their request ID.
    """

    def __init__(self, report: Callable[[str], None]) -> None:
        self._report = report
        self._outer: dict[str, Entry] = {}
        self._inner: dict[str, Entry] = {}

    def add(self, line: bytes) -> None:
        """Handle a line of Envoy's standard output."""
        try:
            entry = json.loads(line.decode(errors="replace"))
        except ValueError:
            return
        request = str(entry.get("request_id"))
        is_public, is_forwarded = entry.get("listener") == names.PUBLIC, _is_forwarded(entry)
        if is_public and not is_forwarded:
            self._report(format_request(entry, entry))
        elif is_public or not is_forwarded:
            pending = self._outer if is_public else self._inner
            pending[request] = entry
            if request in self._outer and request in self._inner:
                self._report(format_request(self._outer.pop(request), self._inner.pop(request)))
            elif len(pending) > MAX_PENDING:
                del pending[next(iter(pending))]


def _is_forwarded(entry: Entry) -> bool:
    """Return whether the request went on to Envoy's own local listener."""
    return "@" in (entry.get("cluster") or "") and bool(entry.get("upstream"))


def _describe_own_route(route: str, status: object) -> str:
    """Describe a route that belongs to no service, with words that precede the host."""
    if route == DISPATCH_ROUTE:
        is_unknown = str(status) == str(HTTPStatus.NOT_FOUND.value)
        return "unknown model on host" if is_unknown else "no model selected on host"
    if route in ("", names.NO_HOST):
        return "unknown host"
    return "no rule on host" if route == names.NO_RULE else f"rule {route} on host"


def format_request(outer: Entry, inner: Entry) -> str:
    """Return a line such as ``200 GET /: iris, rule predict -> iris-predictor-00002 (3 ms)``."""
    owner, rule = names.parse_route(outer.get("route") or "")
    result = f"{owner.name}, rule {rule}"
    if not owner.name:
        result = f"{_describe_own_route(rule, outer.get('status'))} {outer.get('host')}"
    for upstream in names.parse_upstreams([inner.get("cluster") or ""]):
        target = upstream.target
        result += f" -> {target.name if isinstance(target, Service) else target.host}"
    request = f"{outer.get('method')} {outer.get('path')}"
    return f"{outer.get('status')} {request}: {result} ({outer.get('duration_ms')} ms)"
