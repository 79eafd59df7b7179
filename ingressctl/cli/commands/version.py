"""``ingressctl version``: print the version or the differences from KServe."""

import textwrap
from collections.abc import Iterator
from typing import Annotated, Any, Literal

import typer

from ingressctl import __version__
from ingressctl.cli import options
from ingressctl.cli.output import console
from ingressctl.core.compat import differences


@options.command
def command(
    *,
    show_differences: Annotated[
        bool,
        typer.Option("--differences", help="Print where ingressctl differs from KServe, and why."),
    ] = False,
    output_format: Annotated[Literal["text", "json"], options.OUTPUT_FORMAT] = "text",
    output_flags: options.OutputFlags,
) -> None:
    """Print the version, or the differences from KServe.

    Examples:
      ingressctl version
      ingressctl version --differences
    """
    printer = console.Printer(output_flags)
    if output_format == "json":
        details = {"differences": _differences_to_json()} if show_differences else {}
        printer.print_json({"version": __version__, **details})
    elif show_differences:
        printer.print_lines(_format_differences(printer.paint))
    else:
        printer.print_lines([f"ingressctl {__version__}"])


def _differences_to_json() -> list[dict[str, Any]]:
    return [
        {
            "ids": list(row.ids),
            "name": row.name,
            "kserve": row.reference,
            "better": row.better,
            "why": row.why,
        }
        for row in differences.TABLE
    ]


def _format_differences(paint: console.Colorizer) -> Iterator[str]:
    for row in differences.TABLE:
        yield paint("bold", row.name)
        for title, text in (
            ("KServe", row.reference),
            ("ingressctl", row.better),
            ("Reason", row.why),
        ):
            yield from textwrap.wrap(
                f"{title}: {text}", 78, initial_indent="  ", subsequent_indent="    "
            )
