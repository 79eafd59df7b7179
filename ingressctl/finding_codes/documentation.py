"""Extract the documentation of finding codes from the source of the modules that define them."""

import ast
import re
from itertools import pairwise

from ingressctl.api.records import Record

_SECTIONS = re.compile(r"Cause: (.+?)\n\nExample: (.+?)\n\nFix: (.+)", re.DOTALL)


class Documentation(Record):
    """The explanation of a code. Each part is Markdown: paragraphs and fenced code blocks."""

    cause: str
    example: str
    fix: str

    @property
    def sections(self) -> dict[str, str]:
        """The parts by their heading, in reading order."""
        return {"Cause": self.cause, "Example": self.example, "Fix": self.fix}


def parse(source: str) -> dict[str, Documentation]:
    """Return the documentation of each code in a module that has all three parts."""
    found = {}
    for statement, following in pairwise(ast.parse(source).body):
        match statement, following:
            case (
                ast.Assign(value=ast.Call(ast.Name("define"), [ast.Constant(str(code)), *_])),
                ast.Expr(ast.Constant(str(text))),
            ) if parts := _SECTIONS.fullmatch(text.strip()):
                found[code] = Documentation(*parts.groups())
    return found
