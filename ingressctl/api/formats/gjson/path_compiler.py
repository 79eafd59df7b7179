"""Compile gjson paths into functions that extract a value.

A path has one of these forms:

    instances.0.lang           keys and indexes
    instances.#(lang=="fr")    a query, which selects array elements
    @reverse                   a modifier
    !"text"                    a literal
    [a,b] or {"x":a}           a multipath, which builds an array or an object

A component means different things for an object and for an array: ``0`` is a key of the first and
an index of the second. So each suffix of the path is compiled once for both, into a `Segment`.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from ingressctl.api.formats.gjson import modifiers, scanner
from ingressctl.api.formats.gjson.comparisons import compile_predicate
from ingressctl.api.formats.gjson.documents import MISSING
from ingressctl.api.formats.gjson.modifiers import Getter
from ingressctl.api.formats.gjson.segments import (
    CountSegment,
    Evaluation,
    IndexSegment,
    KeySegment,
    MapSegment,
    QuerySegment,
    Segment,
    drop_missing,
)
from ingressctl.api.formats.gjson.wildcards import compile_wildcard

MAX_DEPTH = 64
"""Maximum number of path components, including nested ones."""


class PathTooDeepError(ValueError):
    """The path has more than MAX_DEPTH components."""


class PathCompiler:
    """Compiles one condition, caching its sub-paths and collecting syntax errors."""

    def __init__(self, *, typed: bool) -> None:
        self.typed = typed
        self._segments: dict[str, Segment] = {}
        self._getters: dict[str, Getter] = {}
        self._depth = 0
        self.errors: list[str] = []

    def compile(self, path: str) -> Getter:
        """Return a function that evaluates the path. Raises PathTooDeepError."""
        result = self._getters.get(path)
        if result is None:
            with self._descend():
                result = self._compile_special(path) or self._compile_plain(path)
            self._getters[path] = result
        return result

    @contextmanager
    def _descend(self) -> Iterator[None]:
        self._depth += 1
        if self._depth > MAX_DEPTH:
            raise PathTooDeepError(f"it has more than {MAX_DEPTH} parts")
        yield
        self._depth -= 1

    def _compile_special(self, path: str) -> Getter | None:
        """Compile a path that starts with a modifier, literal or multipath, or return None."""
        if len(path) < 2:
            return None
        if path[0] == "@" and modifiers.parse_name(path) in modifiers.NAMES:
            return self._compile_modifier(path)
        if path[0] == "!":
            return self._compile_literal(path)
        return self._compile_multipath(path) if path[0] in "[{" else None

    def _compile_modifier(self, path: str) -> Getter:
        name = modifiers.parse_name(path)
        argument, suffix = modifiers.split_argument(path)
        rest = self._compile_suffix(suffix)
        if name == "dig":
            dig = self.compile(argument)
            return lambda value: rest(modifiers.dig(value, dig))
        modify = modifiers.MODIFIERS[name]
        return lambda value: rest(modify(value, argument))

    def _compile_literal(self, path: str) -> Getter | None:
        found = modifiers.parse_literal(path)
        if found is None:
            return None
        value, suffix = found
        rest = self._compile_suffix(suffix)
        return lambda _: rest(value)

    def _compile_suffix(self, path: str) -> Getter:
        """Compile the path after a leading dot or pipe. Ignore any other suffix."""
        return self.compile(path[1:]) if path[:1] in (".", "|") and path else lambda value: value

    def _compile_multipath(self, path: str) -> Getter | None:
        found = scanner.parse_multipath(path)
        if found is None:
            self.errors.append(f"{path[0]} is never closed")
            return None
        if found.rest[:1] not in ("", ".", "|"):
            return None
        getters = [
            (_get_selector_name(name, inner), self.compile(inner)) for name, inner in found.pairs
        ]
        rest = self._compile_suffix(found.rest)
        if path[0] == "[":
            return lambda value: rest(drop_missing(getter(value) for _, getter in getters))
        return lambda value: rest(_build_object(value, getters))

    def _compile_plain(self, path: str) -> Getter:
        """Compile keys, indexes and queries. A leading ``..`` reads the document as JSON Lines."""
        is_json_lines = path.startswith("..")
        segment = self._compile_segment(path.removeprefix(".."))

        def get(value: Any) -> Any:
            evaluation = Evaluation()
            if is_json_lines:  # the document is the only line
                segment.in_array.walk(evaluation, [] if value is MISSING else [value])
            else:
                segment.walk(evaluation, value)
            if evaluation.pipe is None:
                return evaluation.value
            return evaluation.pipe(evaluation.value)

        return get

    def _compile_segment(self, path: str) -> Segment:
        segment = self._segments.get(path)
        if segment is None:
            with self._descend():
                segment = self._segments[path] = Segment()
                segment.in_object = self._compile_for_object(path)
                segment.in_array = self._compile_for_array(path)
        return segment

    def _compile_for_object(self, path: str) -> KeySegment:
        part = scanner.parse_key_part(path, is_pipe)
        matcher = compile_wildcard(part.key) if part.wild else None
        return KeySegment(
            part.key, matcher, self._compile_rest(part.rest), self._compile_optional(part.pipe)
        )

    def _compile_for_array(
        self, path: str
    ) -> IndexSegment | CountSegment | MapSegment | QuerySegment:
        part = scanner.parse_array_part(path, is_pipe)
        if part.query is not None:
            return self._compile_query(part, part.query)
        if part.each is not None:
            left, right = scanner.split_at_pipe(part.each) or (part.each, None)
            return MapSegment(self.compile(left), self._compile_optional(right))
        if part.part == "#":
            return CountSegment(self._compile_optional(part.pipe))
        index = int(part.part) if part.part.isdecimal() and part.part.isascii() else -1
        return IndexSegment(index, self._compile_rest(part.rest), self._compile_optional(part.pipe))

    def _compile_query(self, part: scanner.ArrayPart, query: scanner.Query) -> QuerySegment:
        if not query.closed:
            self.errors.append(f"the bracket of {part.part} is never closed")
        # In #(age>40)#.name|0, the rest is name|0: a path for each match, and a pipe for all.
        projection = final_pipe = None
        if part.rest is not None:
            projection, final_pipe = scanner.split_at_pipe(part.rest) or (part.rest, None)
        return QuerySegment(
            extract=self.compile(query.path),
            scalars=not query.path,
            predicate=compile_predicate(query.op, query.operand, typed=self.typed),
            every=query.every,
            project=self._compile_optional(projection),
            pipe=self._compile_optional(part.pipe),
            pipe_if_matched=self._compile_optional(final_pipe),
        )

    def _compile_rest(self, path: str | None) -> Segment | None:
        return None if path is None else self._compile_segment(path)

    def _compile_optional(self, path: str | None) -> Getter | None:
        return None if path is None else self.compile(path)


def is_pipe(rest: str) -> bool:
    """Return whether a dot before `rest` acts as a pipe, as before a multipath or modifier."""
    return rest[0] in "[{" or (rest[0] == "@" and modifiers.parse_name(rest) in modifiers.NAMES)


def _build_object(value: Any, getters: list[tuple[str, Getter]]) -> dict[str, Any]:
    named: dict[str, Any] = {}
    for name, getter in getters:
        found = getter(value)
        if found is not MISSING:
            named.setdefault(name, found)
    return named


def _get_selector_name(name: str | None, path: str) -> str:
    """Return a multipath member's key: its explicit name, or its last path component."""
    if name:
        parsed = modifiers.parse_lenient(name) if name[0] == '"' else name
        return parsed if isinstance(parsed, str) else name
    last = _get_last_component(path)
    simple = not any(char in "[]{}()#|!" or char < " " for char in last)
    return last if simple else "_"


def _get_last_component(path: str) -> str:
    for pos in range(len(path) - 1, -1, -1):
        if path[pos] in "|." and not (pos and path[pos - 1] == "\\"):
            return path[pos + 1 :]
    return path
