"""Header name patterns for InferenceGraphs and PROPAGATE_HEADERS.

A pattern is a case-insensitive regular expression that must match the whole name. KServe's
documentation also uses globs such as ``Test-Header-*`` and ``*Trace-Id*``, so a star matches any
text if the pattern has no other regex syntax.

Clients control header names, so the cost of matching must be bounded.
"""

from __future__ import annotations

import re

from ingressctl.api.formats import re2

MAX_NAME_LENGTH = 128
"""Header names with more bytes than this never match a pattern."""
MAX_BACKTRACKING = 4 * (MAX_NAME_LENGTH + 1) ** 2
"""Backtracking budget: two stars and an alternation, or a few milliseconds per name."""

MAX_LENGTH = 512

_NOT_ASCII = re.compile(r"[^\x00-\x7f]|\\[uUN]|\\x\{0*+(?:[89a-fA-F]\w|\w{3})")
"""Compiling a class that spans Unicode takes milliseconds, and no header name needs one."""
_STARRED = re.compile(r"[A-Za-z0-9_-]*\*[A-Za-z0-9_*-]*")


def compile_pattern(pattern: str, *, whole: bool = True) -> re.Pattern[str]:
    """Compile a pattern for `fullmatch`, or for KServe-style `search` if `whole` is False.

    Raises re2.PatternError.
    """
    if len(pattern) > MAX_LENGTH:
        raise re2.PatternError(f"it has {len(pattern):,} characters; the limit is {MAX_LENGTH}")
    if _NOT_ASCII.search(pattern):
        raise re2.PatternError(f"{pattern!r} has a character outside ASCII, as no header name does")
    expression = _expand_glob(pattern) if whole else pattern
    compiled = re2.compile_pattern(expression)
    if re2.estimate_backtracking(expression, MAX_NAME_LENGTH) > MAX_BACKTRACKING:
        raise re2.PatternError(
            f"{pattern!r} can match a name in too many ways: use fewer repetitions, "
            "and do not repeat a group that contains | or another repetition"
        )
    return re.compile(compiled.pattern, compiled.flags | re.IGNORECASE) if whole else compiled


def find_error(pattern: str, *, whole: bool = True) -> str:
    """Return the reason the pattern is invalid, or "" if it is valid."""
    try:
        compile_pattern(pattern, whole=whole)
    except re2.PatternError as error:
        return str(error)
    return ""


def _expand_glob(pattern: str) -> str:
    return pattern.replace("*", ".*") if _STARRED.fullmatch(pattern) else pattern
