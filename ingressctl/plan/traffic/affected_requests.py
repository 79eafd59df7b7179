"""Describe in words the requests that a traffic change affects.

The subject of a change is a pattern, such as ``http://a.example.com ~^/v1/.*,x-user=me``. A reader
who takes that for a URL will try to call it.
"""

from collections.abc import Iterator

from ingressctl.core.model import HeaderMatch, Match
from ingressctl.core.table import MODEL_HEADER, TableMatch
from ingressctl.plan.describe import route_rows
from ingressctl.plan.traffic.model import TrafficChange

_RELATIONS = {"exact": "equal to", "prefix": "starting with", "regex": "matching"}


def describe(change: TrafficChange) -> str:
    """Return a URL that can be called, or a phrase such as ``requests to URL with ...``."""
    match = _find_match(change)
    origin = change.subject.removesuffix(route_rows.format_match(match)).strip()
    path = match.match.path
    # A path narrows the URL. Anything else is a condition on the requests to it.
    is_prefix = path is not None and path.kind == "prefix" and path.value != "/"
    is_exact = path is not None and path.kind == "exact"
    target = _describe_url(origin, path.value if path and (is_prefix or is_exact) else "")
    if is_prefix:
        target = f"paths under {target}"
    conditions = " and ".join(_iter_conditions(match))
    if not (conditions or match.match.method):
        return target
    requests = f"{match.match.method} requests".strip()
    return f"{requests} to {target}" + (f" with {conditions}" if conditions else "")


def format_for_list(change: TrafficChange) -> str:
    """Return a subject such as ``http://a.example.com/v1/*``, or words if it has conditions."""
    match = _find_match(change)
    has_conditions = match.match.method or any(_iter_conditions(match))
    return describe(change) if has_conditions else change.subject


def _find_match(change: TrafficChange) -> TableMatch:
    """Return the match of the old or the new rule with which the subject ends."""
    for destination in filter(None, (change.before, change.after)):
        for match in destination.rule.matches:
            text = route_rows.format_match(match)
            origin = change.subject.removesuffix(text)
            if origin != change.subject and "/" not in origin.partition("://")[2]:
                return match
    return TableMatch(Match())


def _describe_url(origin: str, path: str) -> str:
    """Join an origin and a path. A wildcard host, as in ``http://*.example.com``, gets words."""
    scheme, _, authority = origin.partition("://")
    if not authority.startswith("*"):
        return origin + path
    domain, _, port = authority.removeprefix("*").removeprefix(".").partition(":")
    hosts = f"any subdomain of {domain}" if domain else "any host"
    listener = f"{scheme.upper()}, port {port}" if port else scheme.upper()
    return f"{path} on {hosts} ({listener})" if path else f"{hosts} ({listener})"


def _iter_conditions(match: TableMatch) -> Iterator[str]:
    headers = [item for item in match.match.headers if item.name not in route_rows.HOST_HEADERS]
    if headers and headers[0].name == MODEL_HEADER:  # all models have the same paths
        yield f"the model {headers.pop(0).value}"
    elif (pattern := route_rows.format_path(match)).startswith("~"):
        yield f"a path matching {pattern[1:]}"
    yield from (_describe_value("header", item) for item in headers)
    yield from (_describe_value("query parameter", item) for item in match.query)
    yield from (f"no {_describe_value('header', item)}" for item in match.without)


def _describe_value(what: str, match: HeaderMatch) -> str:
    if match.kind == "present":
        return f"{what} {match.name}"
    return f"{what} {match.name} {_RELATIONS[match.kind]} {match.value}"
