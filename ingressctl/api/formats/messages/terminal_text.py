"""Escape text that is printed or logged, so that it cannot act on a terminal or a CI runner.

GitHub Actions runs a line that starts with ``::`` as a command, even if it is indented. It and
Azure Pipelines also run ``##[`` or ``##vso[`` anywhere in a line.
"""

import re
from collections.abc import Sequence

_INVISIBLE = r"\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff"
"""C1 controls, line separators, bidirectional overrides and unpaired surrogates."""
_CI_MARKER = r"#(?=#(?i:vso)?\[)"
_UNSAFE_IN_LINE = re.compile(rf"[\x00-\x08\x0a-\x1f{_INVISIBLE}]|{_CI_MARKER}")
_UNSAFE_IN_STRING = re.compile(rf"[{_INVISIBLE}]|{_CI_MARKER}")


def escape_line(text: str) -> str:
    """Return the text as one line, with a backslash escape for each unsafe character."""
    if not text.isprintable() or "##" in text:
        text = _UNSAFE_IN_LINE.sub(lambda match: _escape_character(match[0]), text)
    if "::" in text and text.lstrip().startswith("::"):
        return text.replace(":", _escape_character(":"), 1)
    return text


def escape_lines(text: str) -> str:
    """Escape text whose line breaks are intended."""
    return join_lines(text.split("\n"))


def join_lines(lines: Sequence[str]) -> str:
    """Escape each line and join them. Only suspicious lines are examined one by one."""
    text = "".join(lines)
    if not text.isprintable() or "##" in text:
        return "\n".join(map(escape_line, lines))
    return "\n".join([escape_line(line) if "::" in line else line for line in lines])


def escape_serialized(document: str) -> str:
    """Escape what JSON or double-quoted YAML strings may contain as is. No value changes."""
    if document.isascii() and "##" not in document and "\x7f" not in document:
        return document
    return _UNSAFE_IN_STRING.sub(lambda match: f"\\u{ord(match[0]):04x}", document)


def _escape_character(character: str) -> str:
    return f"\\x{ord(character):02x}" if character.isprintable() else ascii(character)[1:-1]
