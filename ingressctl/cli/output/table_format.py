"""Print kubectl-style tables and the other `-o` formats of `get`."""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.formats.messages import terminal_text
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.output import jsonpath
from ingressctl.cli.output.console import Printer
from ingressctl.cli.output.printer_columns import TextTable

GAP = "   "
JSONPATH = "jsonpath="
FORMS = ("wide", "name", "json", "yaml", JSONPATH)


def format_lines(table: TextTable, *, titles: bool) -> Iterator[str]:
    """Yield the table's rows with aligned columns."""
    rows = ([table.titles] if titles else []) + list(table.rows)
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        padded = (cell.ljust(width) for cell, width in zip(row, widths, strict=True))
        yield GAP.join(padded).rstrip()


def validate_format(output_format: str) -> None:
    """Validate the -o value before any input is read. Raises CommandError."""
    if output_format.startswith(JSONPATH):
        _render_jsonpath(output_format, {})
    elif output_format not in ("", *FORMS):
        raise CommandError.of(
            f"invalid -o value {output_format!r}",
            "use -o wide, name, json, yaml or jsonpath={.items[*]...}",
        )


def print_structured(value: Mapping[str, Any], output_format: str, printer: Printer) -> None:
    """Print a value as JSON, YAML or a JSONPath result. Raises CommandError."""
    if output_format.startswith(JSONPATH):
        printer.print_raw(terminal_text.escape_lines(_render_jsonpath(output_format, value)))
    else:
        printer.print_objects([value], output_format)


def _render_jsonpath(output_format: str, value: Mapping[str, Any]) -> str:
    try:
        return jsonpath.render(output_format.removeprefix(JSONPATH), value)
    except jsonpath.JsonPathError as error:
        raise CommandError.of(
            f"-o jsonpath: {error}", "use a path such as {.items[*].metadata.name}"
        ) from None
