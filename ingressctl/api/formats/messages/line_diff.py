"""Match the lines of two texts in nearly linear time.

difflib takes cubic time when lines repeat, as they do in YAML. So it only gets short pieces, which
are cut at rare lines that occur equally often in both texts, as in Git's patience diff.
"""

from bisect import bisect
from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from difflib import Match, SequenceMatcher

_MAX_PIECE = 150
"""The most lines of either text that difflib compares at once."""
_MAX_DEPTH = 6
"""The depth of recursion after which a piece is cut into equal parts instead of at rare lines."""

_Pair = tuple[int, int]
"""The positions of a line in the old and in the new text."""


class LineMatcher(SequenceMatcher[Hashable]):
    """A `SequenceMatcher` for texts of any length. It provides the usual opcodes."""

    def __init__(self, old: Sequence[Hashable], new: Sequence[Hashable]) -> None:
        super().__init__(None, (), ())
        self._old, self._new = old, new

    def get_matching_blocks(self) -> list[Match]:
        """Return the runs of equal lines, followed by an empty one at the end of both texts."""
        if max(len(self._old), len(self._new)) <= _MAX_PIECE:
            return SequenceMatcher(None, self._old, self._new, autojunk=False).get_matching_blocks()
        blocks: list[Match] = []
        for old, new in self._pair(range(len(self._old)), range(len(self._new)), _MAX_DEPTH):
            if blocks and old - blocks[-1].a == new - blocks[-1].b == blocks[-1].size:
                blocks[-1] = blocks[-1]._replace(size=blocks[-1].size + 1)
            else:
                blocks.append(Match(old, new, 1))
        return [*blocks, Match(len(self._old), len(self._new), 0)]

    def _pair(self, old: range, new: range, depth: int) -> Iterator[_Pair]:
        if max(len(old), len(new)) <= _MAX_PIECE:
            yield from self._pair_short(old, new)
            return
        start = self._count_equal(old, new)
        end = self._count_equal(old[start:][::-1], new[start:][::-1])
        yield from zip(old[:start], new[:start], strict=True)
        yield from self._pair_middle(
            old[start : len(old) - end], new[start : len(new) - end], depth
        )
        yield from zip(old[len(old) - end :], new[len(new) - end :], strict=True)

    def _count_equal(self, old: range, new: range) -> int:
        pairs = enumerate(zip(old, new, strict=False))
        differing = (count for count, (i, j) in pairs if self._old[i] != self._new[j])
        return next(differing, min(len(old), len(new)))

    def _pair_middle(self, old: range, new: range, depth: int) -> Iterator[_Pair]:
        cuts = _keep_in_order(self._pair_rarest(old, new)) if depth else []
        if not cuts:
            parts = max(len(old), len(new)) // _MAX_PIECE + 1
            for part in range(parts):
                yield from self._pair_short(_divide(old, part, parts), _divide(new, part, parts))
            return
        old_start, new_start = old.start, new.start
        for i, j in cuts:
            yield from self._pair(range(old_start, i), range(new_start, j), depth - 1)
            yield i, j
            old_start, new_start = i + 1, j + 1
        yield from self._pair(range(old_start, old.stop), range(new_start, new.stop), depth - 1)

    def _pair_rarest(self, old: range, new: range) -> list[_Pair]:
        """Pair the occurrences of the rarest lines that both pieces have equally often."""
        positions: dict[Hashable, tuple[list[int], list[int]]] = defaultdict(lambda: ([], []))
        for i in old:
            positions[self._old[i]][0].append(i)
        for j in new:
            positions[self._new[j]][1].append(j)
        balanced = [(left, right) for left, right in positions.values() if len(left) == len(right)]
        fewest = min((len(left) for left, _ in balanced), default=0)
        rarest = (zip(left, right, strict=True) for left, right in balanced if len(left) == fewest)
        return sorted(pair for pairs in rarest for pair in pairs)

    def _pair_short(self, old: range, new: range) -> Iterator[_Pair]:
        if not (old and new):
            return
        left, right = self._old[old.start : old.stop], self._new[new.start : new.stop]
        for i, j, size in SequenceMatcher(None, left, right, autojunk=False).get_matching_blocks():
            yield from zip(old[i : i + size], new[j : j + size], strict=True)


def _divide(lines: range, part: int, parts: int) -> range:
    return lines[len(lines) * part // parts : len(lines) * (part + 1) // parts]


def _keep_in_order(pairs: list[_Pair]) -> list[_Pair]:
    """Return the longest subsequence of sorted pairs whose new positions increase too."""
    ends: list[_Pair] = []
    previous: dict[_Pair, _Pair | None] = {}
    for pair in pairs:
        length = bisect(ends, pair[1], key=lambda end: end[1])
        previous[pair] = ends[length - 1] if length else None
        ends[length : length + 1] = [pair]
    kept = ends[-1:]
    while kept and (earlier := previous[kept[-1]]):
        kept.append(earlier)
    return kept[::-1]
