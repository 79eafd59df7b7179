"""The kubectl-style -l flag that `get` and `run` share."""

from typing import Annotated

import typer

from ingressctl.api.formats import selectors
from ingressctl.api.formats.selectors import Selector
from ingressctl.cli.exit_status import CommandError

SelectorFlag = Annotated[
    str,
    typer.Option(
        "-l", "--selector", metavar="LABELS", help="Label selector: a=b,c!=d,e,!f,g in (x,y)."
    ),
]


def parse(text: str) -> Selector:
    """Parse the value of -l. Raises CommandError."""
    try:
        return selectors.parse(text)
    except selectors.InvalidSelectorError:
        raise CommandError.of(
            f"invalid -l value {text!r}", "use a selector such as 'a=b,c!=d,e,g in (x,y)'"
        ) from None
