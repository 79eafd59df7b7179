"""Substitute ``${NAME}`` placeholders into the string literals of a PromQL query."""

import re
from collections.abc import Mapping

_PLACEHOLDER = re.compile(r"\$\{([A-Za-z_]\w*)\}")
_TOKEN = re.compile(
    r"""(?P<string>"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')"""
    r"""|(?P<blank>\s+|\#[^\r\n]*)|`[^`]*`|[^\s"'`#]+|(?P<unclosed>.)"""
)
_REGEX_OPERATORS = ("=~", "!~")
_REGEX_SYNTAX = re.compile(r"[\\.+*?()|\[\]{}^$]")
_UNSAFE = re.compile(r"[^A-Za-z0-9_.-]")


def substitute(query: str, values: Mapping[str, str]) -> str:
    """Replace the placeholders so that each value is matched literally. Raises ValueError."""
    parts, previous = [], ""
    for token in _TOKEN.finditer(query):
        text = token[0]
        if token["unclosed"]:
            raise ValueError(f"a string has no closing {text}")
        if token["string"]:
            text = _fill_string(text, values, is_regex=previous.endswith(_REGEX_OPERATORS))
        elif not token["blank"] and (found := _PLACEHOLDER.search(text)):
            raise ValueError(f"{found[0]} must be inside single or double quotes")
        parts.append(text)
        previous = previous if token["blank"] else text
    return "".join(parts)


def _fill_string(literal: str, values: Mapping[str, str], *, is_regex: bool) -> str:
    def escape(found: re.Match[str]) -> str:
        if found[1] not in values:
            raise ValueError(f"unknown placeholder {found[0]}")
        value = _REGEX_SYNTAX.sub(r"\\\g<0>", values[found[1]]) if is_regex else values[found[1]]
        return _UNSAFE.sub(lambda char: f"\\U{ord(char[0]):08x}", value)

    return _PLACEHOLDER.sub(escape, literal)
