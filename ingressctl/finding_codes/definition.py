"""Define a finding code."""

from typing import Literal

from ingressctl.api.records import Record

Level = Literal["info", "warning", "error"]


class FindingDefinition(Record):
    """The level and texts of a finding code.

    `template` and `help` are format strings that take the finding's arguments.
    """

    code: str
    level: Level
    title: str
    template: str
    help: str = ""


DEFINITIONS: dict[str, FindingDefinition] = {}
"""The definitions by code. It is complete once `codes` has been imported."""


def define(code: str, level: Level, title: str, template: str, remedy: str = "") -> str:
    """Register the definition of a code, and return the code."""
    if code in DEFINITIONS:
        raise ValueError(f"finding code {code} is defined twice")
    DEFINITIONS[code] = FindingDefinition(code, level, title, template, remedy)
    return code
