"""Find the rules that may match a path, so that a host shared by many services stays cheap."""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.core.table import Request, TableMatch
from ingressctl.plan.traffic import regex_samples


class PathIndex:
    """The positions of rules, indexed by the literal start of their paths."""

    def __init__(self, matches_by_rule: Iterable[tuple[TableMatch, ...]]) -> None:
        self._positions: dict[str, list[int]] = {}
        self._headers: list[tuple[str, str] | None] = []
        for position, matches in enumerate(matches_by_rule):
            self._headers.append(_get_required_header(matches))
            for prefix in {_get_prefix(match) for match in matches} or {""}:
                self._positions.setdefault(prefix, []).append(position)
        self._names = {header[0] for header in self._headers if header}
        self._lengths = {len(prefix) for prefix in self._positions}

    def find(self, path: str) -> list[int]:
        """Return the positions of the rules that may match, in order."""
        path = path.lower()
        found = (self._positions.get(path[:length], ()) for length in self._lengths)
        return sorted({position for positions in found for position in positions})

    def find_for(self, request: Request) -> list[int]:
        """Like `find`, without the rules that require another value of a header."""
        sent = {(name, request.header(name)) for name in self._names}
        headers, found = self._headers, self.find(request.bare_path)
        return [item for item in found if headers[item] is None or headers[item] in sent]


def _get_required_header(matches: tuple[TableMatch, ...]) -> tuple[str, str] | None:
    """Return the name and value of a header that a rule requires, if it has a single match."""
    headers = matches[0].match.headers if len(matches) == 1 else ()
    for header in headers:
        if header.kind == "exact" and header.value:  # an absent header may count as an empty one
            return header.name, header.value
    return None


def _get_prefix(match: TableMatch) -> str:
    path = match.match.path
    if path is None:
        return ""
    text = regex_samples.get_literal_prefix(path.value) if path.kind == "regex" else path.value
    return text.rstrip("/").lower()
