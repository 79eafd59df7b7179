"""Access typer's private shell completion API.

These names may move in a later typer release. They are imported lazily so that only completion
would fail, with a clear error.
"""

import importlib
from typing import Any

from ingressctl.api.records import Record
from ingressctl.cli.exit_status import CommandError


class CompletionApi(Record):
    """typer's completion item class, initializer, bash completer and script generator."""

    item: Any
    start: Any
    bash: Any
    script: Any


def load() -> CompletionApi:
    """Import the completion API from the installed typer. Raises CommandError."""
    try:
        classes = importlib.import_module("typer._completion_classes")
        shared = importlib.import_module("typer._completion_shared")
        click = importlib.import_module("typer._click.shell_completion")
        return CompletionApi(
            click.CompletionItem,
            classes.completion_init,
            classes.BashComplete,
            shared.get_completion_script,
        )
    except (ImportError, AttributeError) as error:
        raise CommandError.of(
            f"completion does not support the installed typer version: {error}",
            "install the version pinned in requirements.lock",
        ) from None
