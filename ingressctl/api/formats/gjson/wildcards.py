"""Wildcard patterns with ``*``, ``?`` and backslash escapes.

A pattern is split at each star and the pieces are searched from left to right. Matching time is
therefore bounded by text length times pattern length, even for hostile input.
"""

import re
from collections.abc import Callable

Matcher = Callable[[str], bool]


def compile_wildcard(pattern: str) -> Matcher:
    """Return a function that tests whether an entire string matches the pattern."""
    pieces = _split_at_stars(pattern)
    if pieces is None:
        return lambda _: False
    first, *others = (re.compile("".join(piece), re.DOTALL) for piece in pieces)
    if not others:
        return lambda text: first.fullmatch(text) is not None
    *middle, last = others
    length = len(pieces[-1])

    def matches(text: str) -> bool:
        pos = _match_middle(text, first.match(text), middle)
        start = len(text) - length
        return 0 <= pos <= start and last.fullmatch(text, start) is not None

    return matches


def _split_at_stars(pattern: str) -> list[list[str]] | None:
    """Return per-character regexes for each piece, or None after a trailing backslash."""
    pieces: list[list[str]] = [[]]
    pos = 0
    while pos < len(pattern):
        char = pattern[pos]
        if char == "*":
            pieces.append([])
        elif char == "?":
            pieces[-1].append(".")
        else:
            pos += char == "\\"
            if pos == len(pattern):
                return None
            pieces[-1].append(re.escape(pattern[pos]))
        pos += 1
    return pieces


def _match_middle(text: str, found: re.Match[str] | None, middle: list[re.Pattern[str]]) -> int:
    """Return the offset after the earliest match of the middle pieces, or -1."""
    pos = -1 if found is None else found.end()
    for piece in middle:
        found = piece.search(text, pos) if pos >= 0 else None
        pos = -1 if found is None else found.end()
    return pos
