"""``ingressctl explain CODE``: print the documentation of a finding, or a page that it cites."""

import re
import sys
from collections.abc import Iterator
from importlib import resources

from ingressctl import finding_codes
from ingressctl.api.formats.messages import manual_pages, spelling
from ingressctl.cli import bundled_files
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.output import layout
from ingressctl.cli.output.console import Colorizer, Printer
from ingressctl.core import findings
from ingressctl.finding_codes import documentation
from ingressctl.finding_codes.documentation import Documentation

MAX_WIDTH = 100

_CODE = re.compile(r"\[?(?:IC)?(\d+)\]?", re.IGNORECASE)
"""``IC3501``, also as ``ic3501``, ``3501`` or the ``[IC3501]`` of a message."""
_FENCE = "```"
_INDENT = "  "


def parse_code(text: str) -> str:
    """Return the code that an argument names, or "" if it is not written like a code."""
    found = _CODE.fullmatch(text)
    return f"IC{found[1]}" if found else ""


def load_documentation(code: str = "") -> dict[str, Documentation]:
    """Return the documentation of the codes in the modules that mention `code`, or of all."""
    modules = (
        file for file in resources.files(finding_codes).iterdir() if file.name.endswith(".py")
    )
    found: dict[str, Documentation] = {}
    for source in (module.read_text("utf-8") for module in modules):
        if code in source:
            found.update(documentation.parse(source))
    return found


def print_code(code: str, printer: Printer, *, as_json: bool) -> None:
    """Print the documentation of a code. Raises CommandError if there is no such code."""
    definition = findings.TABLE.get(code)
    if definition is None:
        remedy = "copy the code from the finding; docs/reference/findings.md lists all codes"
        raise CommandError.of(f"there is no finding {code}", remedy)
    text = load_documentation(code)[code]
    if as_json:
        heading = {"code": code, "title": definition.title, "level": definition.level}
        parts = {name.lower(): part for name, part in text.sections.items()}
        printer.print_json({**heading, **parts})
        return
    title = printer.paint("bold", f"{code}: {definition.title}")
    printer.print_lines((f"{title} ({definition.level})", *_format_sections(text, printer.paint)))


def print_page(citation: str, printer: Printer) -> None:
    """Print a page of the manual, which a wheel has inside the package. Raises CommandError."""
    root = bundled_files.find_root()
    pages = {page.relative_to(root).as_posix(): page for page in root.glob("docs/**/*.md")}
    name = citation.partition("#")[0]
    if name not in pages:
        nearest = spelling.suggest(name, pages) or "docs/index.md"
        raise CommandError.of(f"the manual has no page {name}", f"see {nearest}")
    printer.print_lines(pages[name].read_text("utf-8").splitlines())


def _format_sections(text: Documentation, paint: Colorizer) -> Iterator[str]:
    width = min(layout.get_width(sys.stdout), MAX_WIDTH)
    for heading, markdown in text.sections.items():
        yield ""
        yield paint("bold", heading)
        for index, block in enumerate(markdown.split("\n\n")):
            if index:
                yield ""
            yield from _format_block(block, width)


def _format_block(block: str, width: int) -> list[str]:
    """Wrap a paragraph. Indent a code block instead, so that it can be copied."""
    lines = block.splitlines()
    if block.startswith(_FENCE):
        return [_INDENT * 2 + line for line in lines[1:-1]]
    return layout.wrap(_INDENT + manual_pages.cite(" ".join(lines)), width, _INDENT)
