"""Find the names that Go source declares: the keys of metadata, and the JSON fields of structs."""

import re
from collections.abc import Iterable
from pathlib import PurePath

_STRING = r'"[^"\\]*"'
_TERM = rf"(?:{_STRING}|[\w.]+)"
_SUM = re.compile(rf"{_TERM}(?:\s*\+\s*{_TERM})*")
_ASSIGNMENT = re.compile(rf"(\w+)\s*=\s*({_SUM.pattern})\s*(?://.*)?$")
_MAX_DEPTH = 4


def list_keys(lines: Iterable[tuple[str, str]], domain: str) -> list[str]:
    """Return the keys of labels and annotations under a domain, also if constants compose them.

    Each line comes with the path of its file, whose folder names its package.
    """
    code = [
        (PurePath(path).parent.name, line) for path, line in lines if not re.match(r"\s*//", line)
    ]
    constants = {
        (package, found[1]): found[2]
        for package, line in code
        if (found := _ASSIGNMENT.search(line))
    }

    def evaluate(expression: str, package: str, depth: int) -> str:
        text = ""
        for term in re.findall(_TERM, expression):
            qualifier, _, name = term.rpartition(".")
            owner = qualifier or package
            if term.startswith('"'):
                text += term[1:-1]
            elif depth and (owner, name) in constants:
                text += evaluate(constants[owner, name], owner, depth - 1)
            else:
                return ""
        return text

    key = re.compile(rf"(?:[a-z.]+\.)?{re.escape(domain)}/(?!v\d\w*$)\w(?:[\w.-]*\w)?")
    values = {
        evaluate(expression, package, _MAX_DEPTH)
        for package, line in code
        for expression in _SUM.findall(line)
    }
    return sorted(filter(key.fullmatch, values))


def list_json_fields(source: str, struct: str) -> list[str] | None:
    """Return the names under which a struct's fields are decoded, or None if it is not defined."""
    body = re.search(rf"^type {struct} struct \{{(.*?)^\}}", source, re.MULTILINE | re.DOTALL)
    return sorted(re.findall(r'json:"(\w+)', body[1])) if body else None
