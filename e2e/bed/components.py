"""Read the versions of the tested systems from e2e/components.toml."""

import os
import tomllib
from dataclasses import dataclass
from pathlib import Path

PATH = Path(__file__).resolve().parents[1] / "components.toml"
OLDEST_VARIABLE = "INGRESSCTL_E2E_OLDEST"
IS_OLDEST = bool(os.environ.get(OLDEST_VARIABLE))
"""Whether the test clusters run the oldest supported releases."""


@dataclass(frozen=True, slots=True)
class Component:
    """One release of a system. The file's opening comment explains the fields."""

    version: str
    release: str = ""
    title: str = ""
    module: str = ""

    @property
    def release_name(self) -> str:
        """The version as users know it."""
        return self.release or self.version.removeprefix("v")

    @property
    def go_module(self) -> str:
        """The argument with which Go downloads this release."""
        return f"{self.module}@{self.version}"


def _load(*, is_oldest: bool) -> dict[str, Component]:
    loaded = {}
    for name, fields in tomllib.loads(PATH.read_text("utf-8")).items():
        oldest = fields.pop("oldest", {})
        loaded[name] = Component(**(fields | oldest if is_oldest else fields))
    return loaded


CURRENT, OLDEST = _load(is_oldest=False), _load(is_oldest=True)
SELECTED = OLDEST if IS_OLDEST else CURRENT
