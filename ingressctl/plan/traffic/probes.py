"""Derive the requests that tell a host's rules apart.

Each path is combined with the method, header and query conditions of the rules that may match it.
"""

from collections.abc import Iterable, Iterator
from functools import lru_cache
from itertools import combinations, islice
from typing import Literal, NamedTuple

from ingressctl.api.formats.regexes import re2, regex_samples
from ingressctl.api.records import replace
from ingressctl.core.matching.rule_index import RuleIndex
from ingressctl.core.model import HeaderMatch, Match, PathMatch
from ingressctl.core.table import (
    MODEL_HEADER,
    Request,
    TableMatch,
    VirtualHost,
    host_matches,
    mismatch,
)
from ingressctl.plan.describe.route_rows import HOST_HEADERS, MATCH_ALL_REGEXES, is_knative_probe

MAX_COMBINATIONS = 200
"""The limit per path or match for requests that satisfy several rules at once."""

OTHER = "other"
_METHODS = ("GET", "POST", "PUT", "DELETE", "PATCH", "OPTIONS")

Condition = tuple[tuple[str, str], ...]
"""Values by name: a header, ``:method`` or ``?parameter``."""


class Listener(NamedTuple):
    """The scheme and port on which a gateway receives requests."""

    scheme: Literal["http", "https"]
    port: int


WILDCARD_LABEL = "any-host"
"""The label that stands for a wildcard in a request's host."""

DEFAULT_LISTENERS = (Listener("http", 80), Listener("https", 443))


def list_matches(items: list[VirtualHost]) -> tuple[TableMatch, ...]:
    """Return the distinct matches of virtual hosts."""
    return tuple({match: None for item in items for rule in item.rules for match in rule.matches})


def list_listeners(items: list[VirtualHost], matches: tuple[TableMatch, ...]) -> list[Listener]:
    """Return the listeners of virtual hosts, or else port 80 and the ports that rules test."""
    found = set()
    for item in items:
        for port in item.ports:
            usual_scheme: Literal["http", "https"] = "https" if port == 443 else "http"
            found.add(Listener(item.scheme or usual_scheme, port))
    if not found:
        found = {Listener("http", match.port) for match in matches if match.port}
        found.add(DEFAULT_LISTENERS[0])
    return sorted(found)


def list_authorities(wildcard: str, items: list[VirtualHost]) -> list[str]:
    """Return the hosts that rules single out below a wildcard."""
    return [
        value.partition(":")[0]
        for match in list_matches(items)
        for header in match.match.headers
        if header.name in HOST_HEADERS
        for value in list_values(header)
        if host_matches(wildcard, value)
    ]


def list_probes(
    matches: tuple[TableMatch, ...], model_paths: frozenset[PathMatch] = frozenset()
) -> tuple[Request, ...]:
    """Return requests without a host that exercise the matches and their overlaps.

    Those whose path a rule names come first, because callers show the first one that has an effect.
    Each of `model_paths` names a model. No client adds a header that names another one, so they are
    not combined with the conditions of rules for any path.
    """
    kept = tuple({_omit_host(item): None for item in matches if not is_knative_probe(item)})
    return _list_probes(kept, model_paths)


def _omit_host(item: TableMatch) -> TableMatch:
    """Keep only what decides the probes, so that hosts with similar rules share them."""
    headers = tuple(header for header in item.match.headers if header.name not in HOST_HEADERS)
    match = replace(item.match, headers=headers)
    return TableMatch(match, item.prefix, item.ignore_case, item.without, item.query)


@lru_cache(maxsize=256)
def _list_probes(
    matches: tuple[TableMatch, ...], model_paths: frozenset[PathMatch]
) -> tuple[Request, ...]:
    index = RuleIndex((match,) for match in matches)
    # Paths that satisfy the same matches are routed alike.
    paths_by_fit: dict[tuple[int, ...], list[str]] = {}
    for path in _collect_paths(matches, index):
        paths_by_fit.setdefault(_find_fitting(path, matches, index, model_paths), []).append(path)
    # Two of them are kept to tell rewrites apart, and combined with the matches' other conditions.
    named = _collect_named_paths(matches)
    requests: list[Request] = []
    for fitting, paths in paths_by_fit.items():
        example = next((path for path in paths if path in named), paths[0])
        for path in dict.fromkeys((example, paths[0], max(paths, key=len))):
            requests += _combine(path, [matches[position] for position in fitting])
    return tuple(sorted(requests, key=lambda request: request.path.partition("?")[0] not in named))


def format_path(path: str, matches: tuple[TableMatch, ...]) -> str:
    """Return a probe's path for a reader: ``/v1/*`` for ``/v1/other``, which no client calls."""
    is_invented = path.endswith(OTHER) and path not in _collect_named_paths(matches)
    return f"{path.removesuffix(OTHER)}*" if is_invented else path


@lru_cache(maxsize=256)
def _collect_named_paths(matches: tuple[TableMatch, ...]) -> frozenset[str]:
    return frozenset(("/", *(path for match in matches for path in _list_named_paths(match))))


def _collect_paths(matches: tuple[TableMatch, ...], index: RuleIndex) -> list[str]:
    """Return paths for each match, one for none of them, and those that two may share."""
    own = [path for match in matches for path in _list_paths(match)]
    paths = ["/", *own, f"/{OTHER}"] if own else ["/"]
    for match in {item.match.path: item for item in matches}.values():
        paths += islice(_iter_overlaps(match, matches, index), MAX_COMBINATIONS)
    return [path for path in dict.fromkeys(paths) if path.startswith("/")]


def _find_fitting(
    path: str, matches: tuple[TableMatch, ...], index: RuleIndex, model_paths: frozenset[PathMatch]
) -> tuple[int, ...]:
    """Return the positions of the matches whose conditions are to be tried with this path."""
    near = index.find_by_path(path)
    for_any_path = [position for position in near if not matches[position].match.path]
    for_this_path = [
        position
        for position in near
        if matches[position].match.path and _has_path(matches[position], path)
    ]
    if any(matches[position].match.path in model_paths for position in for_this_path):
        return tuple(for_this_path)
    return tuple(sorted(for_any_path + for_this_path))


def list_values(match: HeaderMatch) -> tuple[str, ...]:
    """Return values that satisfy a header or query match."""
    if match.kind == "regex":
        return regex_samples.list_samples(match.value)
    if match.kind == "present":
        return (OTHER,)
    return (match.value, match.value + OTHER) if match.kind == "prefix" else (match.value,)


def _list_paths(match: TableMatch) -> tuple[str, ...]:
    """Return paths in and near a match: ``/v1/``, ``/v1``, ``/v1/other``, ``/v1other``."""
    named, path = _list_named_paths(match), match.match.path
    if not (named and path) or path.kind == "exact":
        return named
    bare = named[0].rstrip("/")
    if path.kind == "regex":
        return (*named, f"{bare}/{OTHER}")
    return (*named, f"{bare}/{OTHER}", bare + OTHER)


def _list_named_paths(match: TableMatch) -> tuple[str, ...]:
    """Return the paths that a match spells out, or samples of its regex."""
    path = match.match.path
    if (
        path is None
        or path.value in MATCH_ALL_REGEXES
        or (path.kind, path.value) == ("prefix", "/")
    ):
        return ()
    if path.kind == "regex":
        samples = regex_samples.list_samples(path.value)
        return tuple(text if text.startswith("/") else f"/{text}" for text in samples)
    spellings = (path.value, path.value.swapcase()) if match.ignore_case else (path.value,)
    return spellings if path.kind == "exact" else (*spellings, path.value.rstrip("/"))


def _iter_overlaps(
    match: TableMatch, matches: tuple[TableMatch, ...], index: RuleIndex
) -> Iterator[str]:
    """Yield paths that start like the match and end like another regex: ``/a/x:explain``."""
    path = match.match.path
    if path is None or path.kind == "exact":
        return
    for head in _list_paths(match)[: regex_samples.MAX_SAMPLES]:
        for position in index.find_by_path(head):
            other = matches[position].match.path
            if other and other.kind == "regex" and other != path:
                start = len(regex_samples.get_literal_prefix(other.value))
                for sample in _list_paths(matches[position])[: regex_samples.MAX_SAMPLES]:
                    tail = sample[start:].lstrip("/")
                    yield from (f"{head.rstrip('/')}/{tail}", head + tail)


def _has_path(match: TableMatch, path: str) -> bool:
    """Return whether the path satisfies the match, ignoring its other conditions."""
    path_only = TableMatch(Match(match.match.path), match.prefix, match.ignore_case)
    try:
        return not mismatch(path_only, Request("GET", "", path))
    except re2.PatternError:
        return False


def _iter_conditions(match: TableMatch) -> Iterator[Condition]:
    """Yield values that satisfy a match, varying one at a time, and those that it excludes."""
    choices = {item.name.lower(): list_values(item) for item in match.match.headers}
    choices |= {f"?{item.name}": list_values(item) for item in match.query}
    if match.match.method:
        choices[":method"] = (match.match.method,)
    first = {name: values[0] for name, values in choices.items()}
    excluded = ((item.name.lower(), list_values(item)) for item in match.without)
    for name, values in (*choices.items(), *excluded):
        yield from (tuple({**first, name: value}.items()) for value in values)


def _combine(path: str, matches: list[TableMatch]) -> Iterator[Request]:
    """Yield a request for no condition, for each one, and for two or three of them at once."""
    conditions = dict.fromkeys(item for match in matches for item in _iter_conditions(match))
    # A request without a condition on the method has one that no rule tests.
    tested = {dict(condition).get(":method") for condition in conditions}
    method = next((name for name in _METHODS if name not in tested), "HEAD")
    combined = (sum(group, ()) for size in (2, 3) for group in combinations(conditions, size))
    every: Iterable[Condition] = ((), *conditions, *islice(combined, MAX_COMBINATIONS))
    # Where combined conditions name the same thing, the last value counts.
    distinct = dict.fromkeys(tuple(sorted(dict(condition).items())) for condition in every)
    return (_build_request(path, dict(condition), method) for condition in distinct)


def _build_request(path: str, condition: dict[str, str], default_method: str) -> Request:
    parameters, headers = [], {}
    for name, value in condition.items():
        if name.startswith("?"):
            parameters.append(f"{name[1:]}={value}")
        elif name == MODEL_HEADER or not name.startswith(":"):
            headers[name] = value
    target = f"{path}?{'&'.join(parameters)}" if parameters else path
    return Request(condition.get(":method", default_method), "", target, headers)
