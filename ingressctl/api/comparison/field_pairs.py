"""Walk through two responses together, and yield each pair of values with the rules for it."""

import json
import re
from collections.abc import Iterator
from enum import Enum
from itertools import zip_longest
from typing import Any, NamedTuple

from ingressctl.api.comparison import formats
from ingressctl.api.comparison.criteria import Criteria
from ingressctl.api.comparison.formats import Format
from ingressctl.api.formats.mappings import get_text, group_by

MAX_DEPTH = 64
"""Values that are nested more deeply are compared as a whole."""

_PLAIN_KEY = re.compile(r"[\w-]+")


class Absent(Enum):
    """The value of a field or element that only the other side has."""

    VALUE = "<absent>"


class Scope(NamedTuple):
    """The context that a value inherits from the fields that contain it."""

    row: int | None = None
    """None for a value outside the rows, which concerns all of them."""
    output: str = ""
    """The name of the V2 output."""
    tolerance_field: str = ""
    """The field whose tolerance applies, or "" for the general one."""
    is_float: bool = False
    """Whether the value is in a tensor of floats, some of which may be written like integers."""
    is_exact: bool = False
    is_shape: bool = False
    depth: int = 0


Pair = tuple[str, Any, Any, Scope]
"""A path, the stable version's value, and the canary's."""


class FieldPairs:
    """Pairs the leaves of two responses, except the ignored ones."""

    def __init__(self, criteria: Criteria, form: Format, rows: int) -> None:
        self._form, self._rows = form, rows
        self._ignored = {field: _compile(field) for field in criteria.ignored_fields}
        self._envelope = {field: _compile(field) for field in form.envelope}
        fields = (tolerance.field for tolerance in criteria.tolerances if tolerance.field)
        self._tolerated = {field: _compile(field) for field in fields}
        self._names_elements = any(field.endswith("]") for field in self._ignored | self._tolerated)
        self.matched: set[str] = set()
        """The fields of the criteria that occur in the responses."""
        self.differing_envelope: set[str] = set()

    def walk(self, path: str, old: Any, new: Any, scope: Scope) -> Iterator[Pair]:
        """Yield the leaves at and below a path."""
        if ignored := self._match(self._ignored, path, scope):
            self.matched.update(ignored)
            return
        if envelope := self._match(self._envelope, path, scope):
            if old != new:
                self.differing_envelope.update(envelope)
            return
        if tolerated := self._match(self._tolerated, path, scope):
            self.matched.update(tolerated)
            scope = scope._replace(tolerance_field=max(tolerated, key=len))
        if type(old) is not type(new) or not (old or new) or scope.depth == MAX_DEPTH:
            yield path, old, new, scope
        elif isinstance(old, dict):
            yield from self._walk_object(path, old, new, scope._replace(depth=scope.depth + 1))
        elif isinstance(old, list):
            yield from self._walk_array(path, old, new, scope._replace(depth=scope.depth + 1))
        else:
            yield path, old, new, scope

    def _match(self, patterns: dict[str, re.Pattern[str]], path: str, scope: Scope) -> list[str]:
        output = scope.output if _is_output_path(path, "") else None
        return [field for field, end in patterns.items() if field == output or end.search(path)]

    def _walk_object(self, path: str, old: Any, new: Any, scope: Scope) -> Iterator[Pair]:
        is_tensor = self._form is formats.V2 and _is_output_path(path, "")
        for key in old | new:
            values = old.get(key, Absent.VALUE), new.get(key, Absent.VALUE)
            if self._form.is_known and old.get(key) is None and new.get(key) is None:
                values = None, None
            if is_tensor and key == "parameters" and not (old.get(key) or new.get(key)):
                continue  # servers write null, {} or nothing
            step = f".{key}" if _PLAIN_KEY.fullmatch(key) else f"[{json.dumps(key)}]"
            is_shape = scope.is_shape or (key == "shape" and "data" in old)
            yield from self.walk(path + step, *values, scope._replace(is_shape=is_shape))

    def _walk_array(self, path: str, old: Any, new: Any, scope: Scope) -> Iterator[Pair]:
        if self._form is formats.V2 and path == "$.outputs":
            yield from self._walk_outputs(old, new, scope)
            return
        row_length = 0
        if path == self._form.rows:
            row_length = 1
        elif self._form is formats.V2 and _is_output_path(path, ".data"):
            row_length = len(old) // self._rows
        if not scope.is_float and any(type(value) is float for value in (*old, *new)):
            scope = scope._replace(is_float=True)
        for index, (left, right) in enumerate(zip_longest(old, new, fillvalue=Absent.VALUE)):
            if row_length and index % row_length == 0:
                scope = scope._replace(row=index // row_length)
            if self._names_elements or isinstance(left, dict | list):
                yield from self.walk(f"{path}[{index}]", left, right, scope)
            else:  # tensors have millions of these, and no field can match them
                yield f"{path}[{index}]", left, right, scope

    def _walk_outputs(self, old: list[Any], new: list[Any], scope: Scope) -> Iterator[Pair]:
        """Pair V2 outputs by name, as clients select them."""
        by_name = group_by(reversed(new), lambda tensor: get_text(tensor, "name"))
        pairs = [
            (tensor, (by_name.get(get_text(tensor, "name")) or [Absent.VALUE]).pop())
            for tensor in old
        ]
        pairs += [(Absent.VALUE, tensor) for added in by_name.values() for tensor in added]
        for index, (left, right) in enumerate(pairs):
            is_float = get_text(left, "datatype").startswith(("FP", "BF"))
            name = get_text(left, "name") or get_text(right, "name")
            inner = scope._replace(output=name, is_float=is_float, is_exact=not is_float)
            yield from self.walk(f"$.outputs[{index}]", left, right, inner)


def _is_output_path(path: str, suffix: str) -> bool:
    return path.startswith("$.outputs[") and path.partition("]")[2] == suffix


def _compile(field: str) -> re.Pattern[str]:
    """Return a pattern for the end of a path. Only a field that starts with $ is anchored."""
    suffix = field if field.startswith(("$", ".", "[")) else f".{field}"
    return re.compile(re.escape(suffix).replace(r"\[\*\]", r"\[\d+\]") + r"\Z")
