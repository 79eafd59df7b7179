"""Header name patterns for InferenceGraphs and PROPAGATE_HEADERS.

A pattern is a case-insensitive regular expression that must match the whole name. KServe's
documentation also uses globs such as ``Test-Header-*`` and ``*Trace-Id*``, so a star matches any
text if the pattern has no other regex syntax.
"""

import re

from ingressctl.api.formats.regexes import re2

MAX_NAME_LENGTH = 128
"""Header names with more bytes than this never match a pattern."""
MAX_LENGTH = 512

_MAX_PATTERN_BYTES = 256 << 10
"""Clients control header names, and with them how much RE2 caches for each pattern."""
_STARRED = re.compile(r"[A-Za-z0-9_-]*\*[A-Za-z0-9_*-]*")


def compile_pattern(pattern: str, *, whole: bool = True) -> re2.Pattern:
    """Compile a pattern for `fullmatch`, or for KServe-style `search` if `whole` is False.

    Raises re2.PatternError.
    """
    if len(pattern) > MAX_LENGTH:
        raise re2.PatternError(f"it has {len(pattern):,} characters; the limit is {MAX_LENGTH}")
    if not pattern.isascii():
        raise re2.PatternError(f"{pattern!r} has a character outside ASCII, as no header name does")
    expression = _expand_glob(pattern) if whole else pattern
    return re2.compile_pattern(expression, ignore_case=whole, max_bytes=_MAX_PATTERN_BYTES)


def find_error(pattern: str, *, whole: bool = True) -> str:
    """Return the reason the pattern is invalid, or "" if it is valid."""
    try:
        compile_pattern(pattern, whole=whole)
    except re2.PatternError as error:
        return str(error)
    return ""


def _expand_glob(pattern: str) -> str:
    return pattern.replace("*", ".*") if _STARRED.fullmatch(pattern) else pattern
