"""The compiled segments of a gjson path and their evaluation."""

from collections.abc import Iterable
from typing import Any

from ingressctl.api.formats.gjson.comparisons import Predicate
from ingressctl.api.formats.gjson.documents import MISSING
from ingressctl.api.formats.gjson.modifiers import Getter
from ingressctl.api.formats.gjson.wildcards import Matcher
from ingressctl.api.records import Record


class Evaluation:
    """The state of evaluating one path: the value found so far, and the pipe to apply to it.

    A pipe applies to the result of everything on its left. So in ``items.#.id|0``, the segments
    first collect all ids in `value`, and only then does `pipe` select the first of them.
    """

    __slots__ = ("pipe", "value")

    def __init__(self) -> None:
        self.value: Any = MISSING
        self.pipe: Getter | None = None


class Segment:
    """A path suffix, compiled for both objects and arrays."""

    __slots__ = ("in_array", "in_object")

    def __init__(self) -> None:
        self.in_object: KeySegment
        self.in_array: IndexSegment | CountSegment | MapSegment | QuerySegment

    def walk(self, evaluation: Evaluation, value: Any) -> bool:
        """Dispatch on the type of the value. Return True to end the search."""
        if isinstance(value, dict):
            return self.in_object.walk(evaluation, value)
        return isinstance(value, list) and self.in_array.walk(evaluation, value)


class KeySegment:
    """An object key or wildcard, followed by the rest of the path."""

    __slots__ = ("key", "matcher", "pipe", "rest")

    def __init__(
        self, key: str, matcher: Matcher | None, rest: Segment | None, pipe: Getter | None
    ) -> None:
        self.key = key
        self.matcher = matcher
        self.rest = rest
        self.pipe = pipe

    def walk(self, evaluation: Evaluation, value: dict[str, Any]) -> bool:
        """Descend into the matching members. Return True to end the search."""
        evaluation.pipe = self.pipe or evaluation.pipe
        for found in self._find_members(value):
            if self.rest is None:
                evaluation.value = found
                return True
            if self.rest.walk(evaluation, found):
                return True
        return False

    def _find_members(self, value: dict[str, Any]) -> Iterable[Any]:
        if self.matcher is None:
            return (value[self.key],) if self.key in value else ()
        return [found for key, found in value.items() if self.matcher(key)]


class IndexSegment:
    """An array index, followed by the rest of the path."""

    __slots__ = ("index", "pipe", "rest")

    def __init__(self, index: int, rest: Segment | None, pipe: Getter | None) -> None:
        self.index = index
        self.rest = rest
        self.pipe = pipe

    def walk(self, evaluation: Evaluation, value: list[Any]) -> bool:
        """Descend into the element. Return True to end the search."""
        evaluation.pipe = self.pipe or evaluation.pipe
        if not 0 <= self.index < len(value):
            return False
        if self.rest is None:
            evaluation.value = value[self.index]
            return True
        return self.rest.walk(evaluation, value[self.index])


class CountSegment:
    """``#``: the length of an array."""

    __slots__ = ("pipe",)

    def __init__(self, pipe: Getter | None) -> None:
        self.pipe = pipe

    def walk(self, evaluation: Evaluation, value: list[Any]) -> bool:
        """Record the length and end the search."""
        evaluation.pipe = self.pipe or evaluation.pipe
        evaluation.value = len(value)
        return True


class MapSegment:
    """``#.path``: a path applied to every element."""

    __slots__ = ("getter", "pipe")

    def __init__(self, getter: Getter, pipe: Getter | None) -> None:
        self.getter = getter
        self.pipe = pipe

    def walk(self, evaluation: Evaluation, value: list[Any]) -> bool:
        """Record the results for all elements and end the search."""
        evaluation.pipe = self.pipe or evaluation.pipe
        evaluation.value = drop_missing(map(self.getter, value))
        return True


class QuerySegment(Record):
    """``#(…)`` selects the first matching element, and ``#(…)#`` selects all of them.

    In ``#(age>40)#.name|0``, `extract` reads ``age``, `predicate` is ``>40``, `project` reads
    ``name`` from each match, and `pipe_if_matched` is ``0``. gjson finds such a pipe only while it
    projects a match, so it is ignored if nothing matches. `pipe` directly follows the query, as in
    ``#(age>40)#|0``, and always applies. `scalars` is set if the elements themselves are compared,
    as in ``#(>40)``.
    """

    extract: Getter
    scalars: bool
    predicate: Predicate
    every: bool
    project: Getter | None
    pipe: Getter | None
    pipe_if_matched: Getter | None

    def walk(self, evaluation: Evaluation, value: list[Any]) -> bool:
        """Filter the elements. Return True to end the search."""
        evaluation.pipe = self.pipe or evaluation.pipe
        results = []
        for item in value:
            if not self._matches(item):
                continue
            evaluation.pipe = self.pipe_if_matched or evaluation.pipe
            result = item if self.project is None else self.project(item)
            if not self.every:
                evaluation.value = result
                return True
            results.append(result)
        if self.every and evaluation.value is MISSING:
            evaluation.value = drop_missing(results)
        return False

    def _matches(self, item: Any) -> bool:
        if isinstance(item, dict | list):
            return self.predicate(self.extract(item))
        return self.scalars and self.predicate(item)


def drop_missing(values: Iterable[Any]) -> list[Any]:
    """Return the values that are not MISSING."""
    return [value for value in values if value is not MISSING]
