"""Run the CLI in the test process and capture its output."""

import io
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from types import MappingProxyType

import pytest

from ingressctl.cli import main


@dataclass(frozen=True)
class CommandResult:
    """The exit code and output of a command."""

    code: int
    out: str
    err: str


def run(
    *args: str | Path, stdin: bytes = b"", variables: Mapping[str, str] = MappingProxyType({})
) -> CommandResult:
    """Run a command at 80 columns, with `variables` added to its environment."""
    out, err = io.StringIO(), io.StringIO()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("COLUMNS", "80")
        patch.delenv("NO_COLOR", raising=False)
        patch.delenv("FORCE_COLOR", raising=False)
        for name, value in variables.items():
            patch.setenv(name, value)
        patch.setattr(sys, "stdout", out)
        patch.setattr(sys, "stderr", err)
        patch.setattr(sys, "argv", ["ingressctl"])
        patch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(stdin)))
        code = _invoke(args)
    assert "Traceback" not in err.getvalue()
    return CommandResult(code, out.getvalue(), err.getvalue())


def _invoke(args: tuple[str | Path, ...]) -> int:
    with pytest.raises(SystemExit) as exit_info:
        main.main([str(word) for word in args])
    code = exit_info.value.code
    return code if isinstance(code, int) else 0
