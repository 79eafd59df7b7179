"""Types shared by the validation rules."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

Operation = Literal["create", "update", "delete"]
Differs = Callable[[str], bool]
"""Reports whether a compatibility switch is on."""


@dataclass(frozen=True, slots=True)
class Refusal:
    """A validation error with its field path and suggested fix.

    `message` uses the text of KServe or the API server where one exists. `path` looks like
    ``spec.canary[0].trafficPercent``. `difference` identifies the compatibility switch that causes
    the rejection, if any.
    """

    message: str
    path: str
    remedy: str
    difference: str = ""
