"""The types and limits that `gotemplate` shares with its engine."""

from collections.abc import Mapping

MAX_SOURCE = 64 * 1024

Value = str | Mapping[str, str]


class TemplateError(ValueError):
    """A template failed to parse or render."""
