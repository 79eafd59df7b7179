"""Write, read and rank the conditions of an HTTPProxy route."""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.core.model import HeaderMatch, Match, PathKind, PathMatch
from ingressctl.core.table import TableMatch

_METHOD = ":method"
_PATH_KINDS: tuple[PathKind, ...] = ("prefix", "regex", "exact")
"""The kinds of path conditions, from the lowest precedence to the highest."""
_PATTERNS = {"exact": "{}", "prefix": "{}.*", "suffix": ".*{}", "contains": ".*{}.*"}


def build(match: Match) -> Iterator[list[dict[str, Any]]]:
    """Yield lists of conditions that together accept the same requests as the match.

    The path comes last, because Contour treats an exact path as a prefix in any other position.
    """
    method = (HeaderMatch(_METHOD, "exact", match.method),) if match.method else ()
    headers = [{"header": _build_header(header)} for header in (*match.headers, *method)]
    path = match.path
    if path is None or path == PathMatch("prefix", "/"):
        yield headers
    elif path.kind == "prefix":  # Contour compares prefixes by character
        yield [*headers, {"exact": path.value.rstrip("/")}]
        yield [*headers, {"prefix": path.value.rstrip("/") + "/"}]
    else:
        yield [*headers, {path.kind: path.value.removeprefix("^")}]


def _build_header(header: HeaderMatch) -> dict[str, Any]:
    if header.kind == "prefix":
        return {"name": header.name, "regex": f"{re.escape(header.value)}.*"}
    if header.kind == "exact" and not header.value:  # Contour ignores an empty condition
        return {"name": header.name, "regex": "^$"}
    return {"name": header.name, header.kind: header.kind == "present" or header.value}


def find_path_error(conditions: Sequence[Raw], *, is_include: bool = False) -> str:
    """Return why Contour rejects the path conditions of one route or include, or ""."""
    paths = list(_iter_paths(conditions))
    if len(paths) > 1:
        return "has more than one prefix, exact or regex condition"
    if paths and is_include and paths[0].kind != "prefix":
        return f"has a condition of type {paths[0].kind}, which includes do not support"
    if paths and not paths[0].value.startswith("/"):
        return f"has the path {paths[0].value}, which does not start with /"
    return ""


def read(conditions: Sequence[Raw]) -> TableMatch:
    """Return the match for the conditions of a route, preceded by those of its includes."""
    required: list[HeaderMatch] = []
    excluded: list[HeaderMatch] = []
    for header in filter(None, (item.get("header") for item in conditions)):
        _read_header(header, required, excluded)
    parameters = filter(None, (item.get("queryParameter") for item in conditions))
    return TableMatch(
        Match(_merge_paths(conditions), tuple(required)),
        prefix="character",
        without=tuple(excluded),
        query=tuple(filter(None, map(_read_value, parameters))),
    )


def _iter_paths(conditions: Sequence[Raw]) -> Iterator[PathMatch]:
    for item in conditions:
        yield from (PathMatch(kind, item[kind]) for kind in _PATH_KINDS if item.get(kind))


def _merge_paths(conditions: Sequence[Raw]) -> PathMatch:
    paths = list(_iter_paths(conditions))
    value = re.sub("//+", "/", "".join(path.value for path in paths))
    if any(path.kind == "regex" for path in paths):
        return PathMatch("regex", value)
    return PathMatch("exact" if paths and conditions[-1].get("exact") else "prefix", value or "/")


def _read_header(raw: Raw, required: list[HeaderMatch], excluded: list[HeaderMatch]) -> None:
    """Add a header condition to the required or to the excluded matches.

    A negated condition does not match a missing header unless treatMissingAsEmpty is set.
    """
    present = HeaderMatch(str(raw.get("name")), "present")
    negated = {**raw, "exact": raw.get("notexact"), "contains": raw.get("notcontains")}
    if raw.get("notpresent"):
        excluded.append(present)
    elif match := _read_value(raw):
        required.append(match)
    elif match := _read_value(negated):
        excluded.append(match)
        required.extend(() if raw.get("treatMissingAsEmpty") else (present,))


def _read_value(raw: Raw) -> HeaderMatch | None:
    name = str(raw.get("name"))
    if raw.get("present"):
        return HeaderMatch(name, "present")
    if raw.get("exact") and not raw.get("ignoreCase"):
        return HeaderMatch(name, "exact", raw["exact"])
    for kind, pattern in _PATTERNS.items():
        if raw.get(kind):
            flags = "(?i)" if raw.get("ignoreCase") else ""
            return HeaderMatch(name, "regex", flags + pattern.format(re.escape(raw[kind])))
    return HeaderMatch(name, "regex", raw["regex"]) if raw.get("regex") else None


def rank(match: TableMatch) -> tuple[object, ...]:
    """Return a sort key: exact paths, regexes, then prefixes, each with the most specific first."""
    path = match.match.path or PathMatch("prefix", "/")
    names = sorted({header.name for header in (*match.match.headers, *match.without)})
    return (
        -_PATH_KINDS.index(path.kind),
        -len(path.value),
        [-ord(char) for char in path.value],
        _METHOD not in names,
        -len(names),
        -len(match.query),
        names,
    )
