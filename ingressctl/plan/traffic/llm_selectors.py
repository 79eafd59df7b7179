"""Sum up the rules of an LLMInferenceService by what a client selects with them.

KServe writes a rule for each API path, in three forms: below the service's own path, below the
model's path, and with a header that names the model. A reader wants to know only which model, or
which service's path, starts or stops answering.
"""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import chain
from typing import NamedTuple

from ingressctl.api.formats.regexes import re2
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE
from ingressctl.core.table import Request, TableMatch, VirtualHost, header_matches
from ingressctl.plan.describe import route_rows
from ingressctl.plan.traffic.model import ChangeKind, Destination, TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState

_SUMMED_UP_KINDS: tuple[ChangeKind, ...] = ("lost", "new", "public", "gateway", "backend", "weight")
"""The other kinds, such as a timeout, often differ from one API path to the next."""
_MODEL_LABEL = "model "
_API_PATH = re.compile(r"(?:/v1/(?:chat/)?\w+)?/?$")
"""The end of ``/lab/chat/v1/chat/completions`` that follows the prefix."""


class _Selector(NamedTuple):
    """A label such as ``model qwen``, and the path that selects it without the first slash.

    For a model, that path is also the value of the header: ``publishers/lab/models/qwen``.
    """

    label: str
    key: str


def annotate(
    changes: Iterable[TrafficChange], before: RoutingState, after: RoutingState
) -> Iterator[TrafficChange]:
    """Set the `selector` of each change that stands for a whole model or service path."""
    for change in changes:
        selector = _find_selector(change)
        others = list(_iter_other_hosts(change, selector, before, after)) if selector else []
        if selector is None or any(_is_same_listener(change, item) for item in others):
            yield change  # the rule is only one of the ways to select its model
        else:
            yield replace(change, selector=selector.label, is_one_listener=bool(others))


def _find_selector(change: TrafficChange) -> _Selector | None:
    owner = change.owner
    destination = change.before if change.kind == "lost" else change.after
    if change.kind not in _SUMMED_UP_KINDS or not (destination and change.request):
        return None
    if (match := _find_match(destination)) is None:
        return None
    key = find_named_model(destination, change.request) or _get_path_key(match)
    if key == f"{owner.namespace}/{owner.name}":
        return _Selector(f"/{key}/*", key)
    if key.startswith(prefix := _get_model_prefix(owner)):
        return _Selector(_MODEL_LABEL + key.removeprefix(prefix), key)
    return None


def _get_model_prefix(owner: Ref) -> str:
    return f"publishers/{owner.namespace}/models/"


def find_named_model(destination: Destination, request: Request) -> str:
    """Return the value of the model header if an LLMInferenceService's rule tests it, or "".

    The value comes from the request, since one regular expression may match every adapter.
    """
    match = _find_match(destination)
    for header in match.match.headers if match else ():
        value = request.header(header.name.lower()) or ""
        if value.startswith(_get_model_prefix(destination.owner)):
            return value
    return ""


def _find_match(destination: Destination) -> TableMatch | None:
    """Return the match that selected a destination, if it belongs to an LLMInferenceService."""
    if destination.owner.group_kind == LLM_INFERENCE_SERVICE:
        for match in destination.rule.matches:
            if route_rows.format_match(match) == destination.match:
                return match
    return None


def _get_path_key(match: TableMatch) -> str:
    path = match.match.path
    return _API_PATH.sub("", path.value, count=1).removeprefix("/") if path else ""


def _iter_other_hosts(
    change: TrafficChange, selector: _Selector, before: RoutingState, after: RoutingState
) -> Iterator[VirtualHost]:
    """Yield where a gateway still has the selector of a lost rule, or had that of a new one."""
    state, destination = (after, change.before) if change.kind == "lost" else (before, change.after)
    if change.kind not in ("lost", "new") or destination is None:
        return
    every_host = chain.from_iterable(state.hosts.values())
    for item in every_host if change.host == "*" else state.find_virtual_hosts(change.host):
        matches = (match for rule in item.rules for match in rule.matches)
        is_at_gateway = destination.gateway in (item.entries or ("",))
        if is_at_gateway and any(_is_selected_by(match, selector) for match in matches):
            yield item


def _is_same_listener(change: TrafficChange, virtual_host: VirtualHost) -> bool:
    port = change.request.port if change.request else 0
    return not (port and virtual_host.ports) or port in virtual_host.ports


def _is_selected_by(match: TableMatch, selector: _Selector) -> bool:
    with suppress(re2.PatternError):
        if any(header_matches(header, selector.key) for header in match.match.headers):
            return True
    return _get_path_key(match) == selector.key


def is_model(change: TrafficChange) -> bool:
    """Return whether a change stands for a model, and not for a path or a single rule."""
    return change.selector.startswith(_MODEL_LABEL)


def format_location(change: TrafficChange) -> str:
    """Name the host of a change, or its gateway if the routes match any host."""
    destination = change.after or change.before
    if change.host == "*" and destination and destination.gateway:
        location = f"gateway {destination.gateway}"
    else:
        location = change.host
    if change.is_one_listener and (request := change.request):
        return f"{location} ({request.scheme.upper()}, port {request.port})"
    return location
