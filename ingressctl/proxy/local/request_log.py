"""Turn Envoy's access log into one line per request, with its tag, rule and backend."""

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from http import HTTPStatus
from typing import Any

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferenceservices import DEFAULT_TAG_HEADER
from ingressctl.api.refs import Ref
from ingressctl.core.model import Service
from ingressctl.core.table import Request
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.models.host_table import DISPATCH_ROUTE

MAX_PENDING = 4096
"""The number of requests whose other half is still awaited."""

Entry = Mapping[str, Any]


class RequestLog:
    """Reports each request of a client.

    In Knative mode a request passes Envoy twice. The rule is that of the public listener, and the
    revision is chosen on the local one, so the two entries are joined by a unique header.
    """

    def __init__(
        self,
        report: Callable[[str], None],
        on_failure: Callable[[Service | None], None] | None = None,
    ) -> None:
        """Start an empty log.

        `on_failure` gets the Service of each server error, or None if a graph hides it.
        """
        self._report, self._on_failure = report, on_failure
        self.tags: Sequence[TagRoute] = ()
        """The tags that are being served."""
        self._outer: dict[str, Entry] = {}
        self._inner: dict[str, Entry] = {}

    def add(self, line: bytes) -> None:
        """Handle a line of Envoy's standard output."""
        try:
            entry = json.loads(line.decode(errors="replace"))
        except ValueError:
            return
        request = _get_header(entry, names.LOG_ID_HEADER)
        is_public, is_forwarded = entry.get("listener") == names.PUBLIC, _is_forwarded(entry)
        if is_public and not is_forwarded:
            self._finish(entry, entry)
        elif is_public or not is_forwarded:
            pending = self._outer if is_public else self._inner
            pending[request] = entry
            if request in self._outer and request in self._inner:
                outer, inner = self._outer.pop(request), self._inner.pop(request)
                self._finish(outer, inner)
            elif len(pending) > MAX_PENDING:
                del pending[next(iter(pending))]

    def _finish(self, outer: Entry, inner: Entry) -> None:
        self._report(format_request(outer, inner, self.tags))
        if self._on_failure is None or not str(outer.get("status")).startswith("5"):
            return
        owner, _ = names.parse_route(outer.get("route") or "")
        if owner.group_kind == inferencegraphs.KIND:
            self._on_failure(None)
        for upstream in names.parse_upstreams([inner.get("cluster") or ""]):
            if isinstance(upstream.target, Service):
                self._on_failure(upstream.target)


def _get_header(entry: Entry, name: str) -> str:
    return str(entry.get(names.format_log_field(name)) or "")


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


def list_logged_headers(tags: Iterable[TagRoute]) -> tuple[str, ...]:
    """Return the request headers that the log entries must have."""
    tag_headers = {tag.header.lower() for tag in tags if tag.header}
    return (names.LOG_ID_HEADER, *sorted({DEFAULT_TAG_HEADER.lower(), *tag_headers}))


def _describe_tag(entry: Entry, owner: Ref, rule: str, tags: Sequence[TagRoute]) -> str:
    """Return the tag that selects the backend, or the one that was refused or ignored."""
    # A route belongs to the service, or to its Knative Service or the KIngress of the same name.
    own = [tag for tag in tags if owner[2:] in (tag.service[2:], tag.source[2:])]
    host = Request("", str(entry.get("host")), "").bare_host.removesuffix(".localhost")
    for tag in own:
        if not tag.header and tag.host == host:
            return f"tag {tag.tag}"
    for tag in own:
        is_requested = tag.header and _get_header(entry, tag.header) == tag.tag
        if is_requested and _can_select(owner, rule, tag.tag):
            return f"tag {tag.tag}"
    is_refused = rule.startswith("refuse-")
    if owner.group_kind == inferencegraphs.KIND and not is_refused:  # its router may pass it on
        return ""
    headers = (*(tag.header for tag in own), DEFAULT_TAG_HEADER)
    requested = next(filter(None, (_get_header(entry, header) for header in headers)), "")
    return f"{'refused' if is_refused else 'ignored'} tag {requested}" if requested else ""


def _can_select(owner: Ref, rule: str, tag: str) -> bool:
    """Return whether a rule may have been chosen for a tag in a header.

    A tag of an InferenceService need not apply to the request, which may be one for its
    transformer. Its rules are named after their tags, unlike those of Knative.
    """
    return owner.group_kind != inferenceservices.KIND or f"tag-{tag}-" in rule


def format_request(outer: Entry, inner: Entry, tags: Sequence[TagRoute] = ()) -> str:
    """Return a line such as ``200 GET /: iris, rule predict -> iris-predictor-00002 (3 ms)``."""
    owner, rule = names.parse_route(outer.get("route") or "")
    if owner.name:
        parts = (owner.name, _describe_tag(outer, owner, rule, tags), f"rule {rule}")
        result = ", ".join(filter(None, parts))
    else:
        result = f"{_describe_own_route(rule, outer.get('status'))} {outer.get('host')}"
    for upstream in names.parse_upstreams([inner.get("cluster") or ""]):
        target = upstream.target
        result += f" -> {target.name if isinstance(target, Service) else target.host}"
    request = f"{outer.get('method')} {outer.get('path')}"
    return f"{outer.get('status')} {request}: {result} ({outer.get('duration_ms')} ms)"
