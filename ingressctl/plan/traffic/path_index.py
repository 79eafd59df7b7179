"""Find the rules that may match a path, so that a host shared by many services stays cheap."""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.core.table import TableMatch
from ingressctl.plan.traffic import regex_samples


class PathIndex:
    """The positions of rules, indexed by the literal start of their paths."""

    def __init__(self, matches_by_rule: Iterable[tuple[TableMatch, ...]]) -> None:
        self._positions: dict[str, list[int]] = {}
        for position, matches in enumerate(matches_by_rule):
            for prefix in {_get_prefix(match) for match in matches} or {""}:
                self._positions.setdefault(prefix, []).append(position)
        self._lengths = {len(prefix) for prefix in self._positions}

    def find(self, path: str) -> list[int]:
        """Return the positions of the rules that may match, in order."""
        path = path.lower()
        found = (self._positions.get(path[:length], ()) for length in self._lengths)
        return sorted({position for positions in found for position in positions})


def _get_prefix(match: TableMatch) -> str:
    path = match.match.path
    if path is None:
        return ""
    text = regex_samples.get_literal_prefix(path.value) if path.kind == "regex" else path.value
    return text.rstrip("/").lower()
