"""The paths of an Ingress, and the table rules that the Ingress specification gives them."""

import re
from collections.abc import Iterable, Iterator

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import Match, PathMatch, WeightedBackend
from ingressctl.core.table import TableMatch, TableRule
from ingressctl.providers.ingress.nginx_annotations import Annotations

DEFAULT_BACKEND = "defaultBackend"

_PATTERN_SYNTAX = re.compile(r"[*+?()\[\]{}|^$\\]")


class IngressPath(Record):
    """A path or the default backend of an Ingress. `nginx` is None for other controllers."""

    source: Ref
    name: str
    path: str
    path_type: str
    splits: tuple[WeightedBackend, ...]
    nginx: Annotations | None
    protections: tuple[str, ...] = ()
    """The annotations with which the Ingress keeps clients out."""

    @property
    def is_default(self) -> bool:
        """Whether this is the default backend, which gets the requests that match no path."""
        return self.name == DEFAULT_BACKEND

    @property
    def match(self) -> TableMatch:
        """The match by path element, or the exact match."""
        if self.is_default:
            return TableMatch(Match())
        return TableMatch(
            Match(PathMatch("exact" if self.path_type == "Exact" else "prefix", self.path))
        )


def sort_paths(paths: Iterable[IngressPath]) -> list[IngressPath]:
    """Return exact paths first, then the longest prefix, and default backends last."""
    return sorted(
        paths, key=lambda entry: (entry.is_default, entry.path_type != "Exact", -len(entry.path))
    )


def build_rules(path: IngressPath) -> Iterator[TableRule]:
    """Yield the rules of a path whose controller is not modelled."""
    if path.path_type == "ImplementationSpecific" and is_pattern(path.path):
        reason = f"has the pattern {path.path}, whose meaning depends on the Ingress controller"
        yield build_undecided_rule(path, match_literal_start(path.path), reason)
    else:
        yield TableRule(path.source, path.name, (path.match,), path.splits)


def is_pattern(path: str) -> bool:
    """Return whether a path has the syntax of a glob or a regular expression, other than dots."""
    return _PATTERN_SYNTAX.search(path) is not None


def match_literal_start(pattern: str) -> TableMatch:
    """Return a match for the path elements before a pattern's first special character."""
    start = _PATTERN_SYNTAX.split(pattern, maxsplit=1)[0].rpartition("/")[0]
    return TableMatch(Match(PathMatch("prefix", start or "/")), ignore_case=True)


def build_undecided_rule(path: IngressPath, match: TableMatch, reason: str) -> TableRule:
    """Return a rule that forwards nothing, but makes the result for matching requests unknown."""
    undecided = replace(match, never=reason, undecided=True)
    return TableRule(path.source, path.name, (undecided,), path.splits)
