"""Evaluate regular expressions with RE2, the engine of Envoy, whose syntax Go shares."""

import re
from collections.abc import Hashable
from functools import lru_cache
from typing import Any, Protocol

_DEFAULT_MEMORY_BYTES = 8 << 20
"""RE2's own limit for a compiled pattern and its caches."""

_LITERAL_START = re.compile(r"(\(\?i\))?\^?((?:[A-Za-z0-9/_-]|\\[./-])+)(?![*+?{])")
_DEPENDS_ON_START = re.compile(r"[|^]|\\[AbB]")
"""Syntax whose meaning may depend on what precedes it."""
_REWRITE_ESCAPE = re.compile(r"\\(.?)", re.DOTALL)


class PatternError(ValueError):
    """A pattern or a rewrite is invalid in RE2."""


class Pattern(Hashable, Protocol):
    """The part of a compiled `google-re2` pattern that ingressctl uses."""

    groups: int

    def fullmatch(self, text: str) -> Any:
        """Return the match of the whole text, or None."""

    def search(self, text: str) -> Any:
        """Return the first match in the text, or None."""

    def finditer(self, text: str) -> Any:
        """Yield the matches in the text."""


@lru_cache(maxsize=8192)
def compile_pattern(
    pattern: str, *, ignore_case: bool = False, max_bytes: int = _DEFAULT_MEMORY_BYTES
) -> Pattern:
    """Compile a pattern that may use up to `max_bytes` of memory. Raises PatternError."""
    import re2  # noqa: PLC0415 - many commands evaluate no pattern

    options = re2.Options()
    options.log_errors = False
    options.case_sensitive = not ignore_case
    options.max_mem = max_bytes
    try:
        compiled: Pattern = re2.compile(_replace_surrogates(pattern), options)
    except re2.error as error:
        # The reason quotes the pattern, whose control characters must not reach a terminal.
        reason = error.args[0].decode(errors="replace").partition(": ")[0]
        raise PatternError(f"{pattern!r} is not valid in RE2: {reason}") from None
    return compiled


@lru_cache(maxsize=8192)
def find_error(pattern: str) -> str:
    """Return the reason a pattern is invalid, or "" if it is valid."""
    try:
        if _split_literal(pattern) is None:
            compile_pattern(pattern)
    except PatternError as error:
        return str(error)
    return ""


def full_match(pattern: str, text: str) -> bool:
    """Return whether the pattern matches the whole text. Raises PatternError."""
    split = _split_literal(pattern) if text.isascii() else None
    if split is None:
        return compile_pattern(pattern).fullmatch(_replace_surrogates(text)) is not None
    literal, ignores_case, rest = split
    has_literal = (text.lower() if ignores_case else text).startswith(literal)
    return has_literal and _matches_rest(rest, text[len(literal) :])


@lru_cache(maxsize=1024)
def _matches_rest(rest: Pattern, text: str) -> bool:
    """Return whether the rest of a pattern matches the text.

    The result is cached, because what follows a host or a path prefix is mostly the same text.
    """
    return rest.fullmatch(text) is not None


@lru_cache(maxsize=8192)
def _split_literal(pattern: str) -> tuple[str, bool, Pattern] | None:
    """Return a pattern's leading text, whether its case is ignored, and the compiled rest.

    Generated patterns differ only in a leading host or path, so they share one compiled rest.
    """
    start = _LITERAL_START.match(pattern)
    if start is None or _DEPENDS_ON_START.search(pattern, start.end()):
        return None
    flag, literal = start[1] or "", start[2].replace("\\", "")
    try:
        rest = compile_pattern(flag + pattern[start.end() :])
    except PatternError:
        return None
    return literal.lower() if flag else literal, bool(flag), rest


def search(pattern: str, text: str) -> bool:
    """Return whether the pattern matches any part of the text. Raises PatternError."""
    return compile_pattern(pattern).search(_replace_surrogates(text)) is not None


def replace_all(pattern: str, replacement: str, text: str) -> str:
    r"""Replace every match as Envoy's regex rewrite does. Raises PatternError.

    The library's `sub` follows Python instead: it lacks ``\0``, reads ``\10`` as one group, and
    replaces the empty match that follows another, so that ``(.*)`` would be replaced twice.
    """
    compiled, text = compile_pattern(pattern), _replace_surrogates(text)
    groups = [str(number) for number in range(min(compiled.groups, 9) + 1)]
    if not set(_REWRITE_ESCAPE.findall(replacement)) <= {"\\", *groups}:
        raise PatternError(
            f"{replacement!r} is not valid for {pattern!r}: "
            "a backslash must precede the number of a group or another backslash"
        )
    parts: list[str] = []
    end = 0
    for match in compiled.finditer(text):
        if not parts or match.end() > end:
            parts += (text[end : match.start()], _expand(replacement, match))
            end = match.end()
    return "".join((*parts, text[end:]))


def _expand(replacement: str, match: Any) -> str:
    return _REWRITE_ESCAPE.sub(
        lambda escape: "\\" if escape[1] == "\\" else match[int(escape[1])] or "", replacement
    )


def _replace_surrogates(text: str) -> str:
    """Replace lone surrogates with question marks.

    RE2 needs valid Unicode, which a command-line argument or a JSON string may not be.
    """
    return text if text.isascii() else text.encode(errors="replace").decode()
