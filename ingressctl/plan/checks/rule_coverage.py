"""Find rules of a virtual host whose requests are all matched by an earlier rule."""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.formats.regexes import re2
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import HeaderMatch, Match, PathMatch
from ingressctl.core.table import (
    AFTER_CATCH_ALL,
    Request,
    TableMatch,
    TableRule,
    VirtualHost,
    header_matches,
    mismatch,
)

_EVERY_PATH = (
    None,
    PathMatch("prefix", "/"),
    *(PathMatch("regex", text) for text in (".*", "/.*", "^/.*$")),
)


def list_applicable(host: VirtualHost) -> Iterator[tuple[TableRule, TableMatch]]:
    """Yield the matches that can apply to a host, without conditions that are always true."""
    name = host.hosts[0]
    for rule in host.rules:
        for match in rule.matches:
            headers = match.match.headers
            decided = [item for item in headers if item.name == ":authority" and "*" not in name]
            try:
                if match.never or not all(header_matches(item, name) for item in decided):
                    continue
            except re2.PatternError:
                continue
            path = None if match.match.path in _EVERY_PATH else match.match.path
            rest = tuple(item for item in headers if item not in decided)
            yield rule, replace(match, match=replace(match.match, path=path, headers=rest))


def is_unconditional(match: TableMatch) -> bool:
    """Return whether a match from `list_applicable` accepts every request."""
    return _is_covered(TableMatch(Match()), match)


class CoveredRule(NamedTuple):
    """A rule whose requests an earlier rule takes, with the path match of that earlier rule."""

    late: TableRule
    early: TableRule
    path: PathMatch | None


def list_covered(matches: Iterable[tuple[TableRule, TableMatch]]) -> Iterator[CoveredRule]:
    """Yield a rule for each of its matches that an earlier match covers."""
    reachable: dict[str, dict[HeaderMatch | None, list[int]]] = {}
    listed = list(matches)
    for position, (rule, match) in enumerate(listed):
        # A match can only be covered by one whose path and conditions are a part of its own.
        path = match.match.path.value.lower() if match.match.path else ""
        conditions = (None, *match.match.headers, *match.query)
        groups = filter(None, (reachable.get(path[:end]) for end in range(len(path) + 1)))
        earlier = (
            listed[item]
            for group in groups
            for item in sorted(item for key in conditions for item in group.get(key, ()))
        )
        for early_rule, early_match in earlier:
            if _is_covered(match, early_match):
                yield CoveredRule(rule, early_rule, early_match.match.path)
                break
        else:
            group = reachable.setdefault(path, {})
            rarest = min(conditions[1:], key=lambda key: len(group.get(key, ())), default=None)
            group.setdefault(rarest, []).append(position)


def list_unreachable(hosts: Iterable[VirtualHost]) -> list[tuple[TableRule, TableRule]]:
    """Return the rules whose every match is covered on every host, each with a covering rule."""
    # Count each rule's matches on all hosts, and subtract those that are covered.
    uncovered: Counter[tuple[Ref, str]] = Counter()
    covered: dict[tuple[Ref, str], tuple[TableRule, TableRule]] = {}
    for host in hosts:
        for rule in host.rules:
            # A match that the reader has ruled out takes no request here.
            possible = (match for match in rule.matches if match.undecided or not match.never)
            uncovered[rule.source, rule.name] += len(list(possible))
        covered |= {(late.source, late.name): (late, early) for late, early in _iter_dropped(host)}
        at_every_gateway = (
            (rule, match)
            for rule, match in list_applicable(host)
            if not match.entries or set(host.entries) <= set(match.entries)
        )
        for late, early, _ in list_covered(at_every_gateway):
            uncovered[late.source, late.name] -= 1
            covered[late.source, late.name] = late, early
    return [pair for key, pair in covered.items() if not uncovered[key]]


def _iter_dropped(host: VirtualHost) -> Iterator[tuple[TableRule, TableRule]]:
    """Yield each rule that Istio drops, with the catch-all before it in the same object."""
    dropped = [
        rule for rule in host.rules if AFTER_CATCH_ALL in (item.never for item in rule.matches)
    ]
    if dropped:
        last = {rule.source: rule for rule, _ in list_applicable(host)}
        yield from ((rule, last[rule.source]) for rule in dropped if rule.source in last)


def _is_covered(match: TableMatch, by: TableMatch) -> bool:
    if not (
        set(by.match.headers) <= set(match.match.headers)
        and set(by.without) <= set(match.without)
        and set(by.query) <= set(match.query)
        and by.match.method in ("", match.match.method)
        and by.port in (0, match.port)
    ):
        return False
    path, broad = match.match.path, by.match.path
    if broad is None:
        return True
    if path is None or (match.ignore_case and not by.ignore_case):
        return False
    if path.kind == "regex" or broad.kind != "prefix":
        return path == broad
    return not mismatch(
        TableMatch(Match(broad), by.prefix, by.ignore_case), Request("GET", "", path.value)
    )
