"""Match relative paths against the patterns of Argo CD and of Flux's ``.sourceignore``."""

import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import lru_cache
from itertools import islice
from typing import NamedTuple

MAX_ALTERNATIVES = 1000

_BRACES = re.compile(r"\{([^{}]*)\}")


def matches_glob(path: str, pattern: str) -> bool:
    """Match like Argo CD's `include` and `exclude`: ``*`` spans directories, ``{a,b}`` selects."""
    alternatives = islice(_expand_braces(pattern), MAX_ALTERNATIVES)
    return any(fnmatchcase(path, alternative) for alternative in alternatives)


def _expand_braces(pattern: str) -> Iterator[str]:
    pending = [pattern]
    while pending:
        text = pending.pop()
        if found := _BRACES.search(text):
            start, end = text[: found.start()], text[found.end() :]
            pending += (start + choice + end for choice in found[1].split(","))
        else:
            yield text


def matches_segments(path: str, pattern: str) -> bool:
    """Match segment by segment, so that only ``**`` spans directories."""
    names = path.split("/")
    positions = {0}
    for part in pattern.split("/"):
        if part == "**":
            positions = set(range(min(positions), len(names) + 1))
        else:
            remaining = (index for index in positions if index < len(names))
            positions = {index + 1 for index in remaining if fnmatchcase(names[index], part)}
        if not positions:
            return False
    return len(names) in positions


def get_fixed_directory(pattern: str) -> str:
    """Return the directory that contains everything that a pattern matches."""
    return re.split(r"[*?\[{]", pattern, maxsplit=1)[0].rpartition("/")[0]


class IgnoreRule(NamedTuple):
    """A line in the format of ``.gitignore``."""

    pattern: str
    is_negated: bool
    is_for_directories: bool


def parse_ignore_rules(text: str, directory: str = "") -> Iterator[IgnoreRule]:
    """Yield the rules of a file in `directory`, which is relative to the root."""
    for line in map(str.strip, text.splitlines()):
        if line and not line.startswith("#"):
            pattern = line.removeprefix("!").rstrip("/")
            anchored = pattern.lstrip("/") if "/" in pattern else f"**/{pattern}"
            whole = f"{directory}/{anchored}".lstrip("/")
            yield IgnoreRule(whole, line.startswith("!"), line.endswith("/"))


@lru_cache(maxsize=16384)
def is_ignored(path: str, rules: tuple[IgnoreRule, ...]) -> bool:
    """Return whether the last rule that matches a file, or a directory above it, excludes it."""
    for rule in reversed(rules):
        below = "/*/**" if rule.is_for_directories else "/**"
        if matches_segments(path, rule.pattern + below):
            return not rule.is_negated
    return False
