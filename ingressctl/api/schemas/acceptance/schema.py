"""Build schemas, and validate a value against one.

As in the API server, a null field counts as absent and defaults are filled in first. A schema's
rules then see only values of the right types with all required fields, so they need no guards.
"""

import re
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from functools import lru_cache
from typing import Any, NamedTuple

import orjson

from ingressctl.api.formats.messages import spelling, type_advice
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError

INT32_MAX = 2**31 - 1
_USE_AT_MOST = "use at most "
_MAX_CACHED_BYTES = 1024


class Problem(NamedTuple):
    """A schema violation in a value or its `field`. Messages put `text` after "PATH, which"."""

    text: str
    remedy: str
    field: str = ""


Rule = Callable[[Any], Iterable[Problem]]


class Schema(Record, frozen=True, eq=False):
    """A type and its rules. `each` describes the items of a list or the values of a map."""

    type_name: str
    rules: tuple[Rule, ...] = ()
    fields: Mapping[str, Schema] = {}
    required: tuple[str, ...] = ()
    each: Schema | None = None
    default: Any = None

    def where(self, *rules: Rule) -> Schema:
        """Return a copy with further rules."""
        return replace(self, rules=(*self.rules, *rules))

    def defaulting_to(self, value: object) -> Schema:
        """Return a copy with the value that an absent field gets."""
        return replace(self, default=value)


ANY, TEXT, BOOLEAN = Schema(""), Schema("a string"), Schema("a Boolean")

_TYPES: Mapping[str, tuple[type, ...]] = {
    "a string": (str,),
    "a Boolean": (bool,),
    "an integer": (int,),
    "a number": (int, float),
    "a list": (list, tuple),
    "a mapping": (dict,),
}


def struct(required: str = "", /, **fields: Schema) -> Schema:
    """Return the schema of a mapping with known fields. `required` is space-separated."""
    return Schema("a mapping", fields=fields, required=tuple(required.split()))


def list_of(each: Schema, most: int = INT32_MAX, *, least: int = 0) -> Schema:
    """Return the schema of a list."""
    return Schema("a list", (_limit_size(least, most, "items"),), each=each)


def map_of(each: Schema, most: int = INT32_MAX, *, keys: Schema = TEXT, least: int = 0) -> Schema:
    """Return the schema of a mapping with arbitrary keys."""

    def check_keys(value: Raw) -> Iterator[Problem]:
        for key in value:
            for problem in (key_problem for rule in keys.rules for key_problem in rule(str(key))):
                yield Problem(f"has a key that {problem.text}", problem.remedy)

    return Schema("a mapping", (_limit_size(least, most, "entries"), check_keys), each=each)


def text(most: int = INT32_MAX, *, least: int = 1) -> Schema:
    """Return the schema of a string with a limited length."""
    return TEXT.where(_limit_size(least, most, "characters"))


def text_that(is_valid: Callable[[str], object], what: str, remedy: str) -> Schema:
    """Return the schema of a string that satisfies a predicate. `what` names such a string."""

    def check(value: str) -> Iterator[Problem]:
        if "${" not in value and not is_valid(value):  # a variable is reported separately
            yield Problem(f"has the invalid {what} {value!r}", remedy)

    return TEXT.where(check)


def matching(pattern: str, what: str, remedy: str, most: int = INT32_MAX) -> Schema:
    """Return the schema of a string that matches a regular expression in full."""
    return text_that(
        lambda value: len(value) > most or re.fullmatch(pattern, value), what, remedy
    ).where(_limit_size(0, most, "characters"))


def choice(names: str) -> Schema:
    """Return the schema of a string that is one of the space-separated names."""
    known = names.split()

    def check(value: str) -> Iterator[Problem]:
        if value not in known:
            meant = spelling.suggest(value, known) or f"one of {', '.join(known)}"
            yield Problem(f"has the unknown value {value!r}", f"use {meant}")

    return TEXT.where(check)


def integer(least: int = -INT32_MAX - 1, most: int = INT32_MAX) -> Schema:
    """Return the schema of an integer within inclusive bounds."""
    return replace(number(least, most), type_name="an integer")


def number(least: float, most: float) -> Schema:
    """Return the schema of a number within inclusive bounds."""

    def check(value: float) -> Iterator[Problem]:
        if not least <= value <= most:
            bounds = f"{least} or more" if value < least and most >= INT32_MAX else ""
            yield Problem(f"is {value}", f"use {bounds or f'a value from {least} to {most}'}")

    return Schema("a number", (check,))


def reject_if(is_wrong: Callable[[Any], object], problem: str, remedy: str) -> Rule:
    """Return a rule that reports the values for which a predicate is true."""
    return lambda value: (Problem(problem, remedy),) if is_wrong(value) else ()


def at_most_one(names: str) -> Rule:
    """Return a rule that allows only one of the space-separated fields."""

    def check(value: Raw) -> Iterator[Problem]:
        present = [name for name in names.split() if name in value]
        if present[1:]:
            yield Problem(f"has both {present[0]} and {present[1]}", "remove one of them")

    return check


def at_least_one(names: str) -> Rule:
    """Return a rule that requires one of the space-separated fields, with a nonempty value."""
    return reject_if(
        lambda value: all(value.get(name) in (None, "", []) for name in names.split()),
        "sets nothing",
        f"set one of {', '.join(names.split())}, or remove it",
    )


def unique(what: str, key: Callable[[Any], Hashable] | None = None) -> Rule:
    """Return a rule that list items differ in the field `what`, or in a `key` other than None."""

    def check(items: list[Any]) -> Iterator[Problem]:
        seen = set()
        for item in items:
            value = key(item) if key else item.get(what) if isinstance(item, dict) else item
            if value is not None and value in seen:
                yield Problem(f"repeats the {what} {value!r}", "change or remove one of the items")
            seen.add(value)

    return check


def _limit_size(least: int, most: int, unit: str) -> Rule:
    def check(value: Any) -> tuple[Problem, ...]:
        size = len(value)
        if size < least:
            return (Problem("is empty", "give it a value, or omit it if it is optional"),)
        return (Problem(f"has {size} {unit}", f"{_USE_AT_MOST}{most}"),) if size > most else ()

    return check


def is_size_error(error: FieldError) -> bool:
    """Return whether a value is only too long, or has too many items."""
    return error.remedy.removeprefix(_USE_AT_MOST).isdecimal()


def validate(obj: Raw, schema: Schema) -> list[FieldError]:
    """Return the errors of an object, whose fields may have any type."""
    return normalize(obj, schema)[1]


def normalize(obj: Raw, schema: Schema) -> tuple[Any, list[FieldError]]:
    """Return a copy with the defaults and only the known fields. Errors make the copy unusable."""
    errors: list[FieldError] = []
    return _visit(obj, schema, "", errors), errors


_MALFORMED = object()
"""Stands for a value in which something has the wrong type or lacks a required field."""


def _visit(value: Any, schema: Schema, path: str, errors: list[FieldError]) -> Any:
    """Add a value's errors, and return it without nulls or unknown fields, and with defaults."""
    if schema.type_name == "an integer" and isinstance(value, float) and value.is_integer():
        value = int(value)
    if schema.type_name and type(value) not in _TYPES[schema.type_name]:
        is_string = schema.type_name == "a string"
        remedy = type_advice.suggest_string(value) if is_string else "correct its type"
        problem = Problem(f"is not {schema.type_name}", "fill it in" if value is None else remedy)
        errors.append(_to_error(path, problem))
        return _MALFORMED
    if schema.type_name == "a list":
        assert schema.each is not None
        items = enumerate(schema.each.default if item is None else item for item in value)
        value = [_visit(item, schema.each, f"{path}[{index}]", errors) for index, item in items]
        if _MALFORMED in value:
            return _MALFORMED
    elif schema.type_name == "a mapping":
        value = _visit_mapping(value, schema, path, errors)
        if _MALFORMED in value.values():
            return _MALFORMED
    if schema.rules:
        apply = _apply_to_scalar if type(value) in (str, int) else _apply
        for problem in apply(schema.rules, value):
            errors.append(_to_error(path, problem))  # noqa: PERF401 - there is rarely any
    return value


def _apply(rules: tuple[Rule, ...], value: Any) -> list[Problem]:
    problems: list[Problem] = []
    for rule in rules:
        problems += rule(value)
    return problems


_apply_to_scalar = lru_cache(maxsize=4096)(_apply)
"""Generated routes repeat most of their strings and numbers."""


def _visit_mapping(value: Raw, schema: Schema, path: str, errors: list[FieldError]) -> Raw:
    if each := schema.each:
        present = ((str(key), item) for key, item in value.items() if item is not None)
        return {key: _visit(item, each, f'{path}["{key}"]', errors) for key, item in present}
    visited = {}
    for name, field in schema.fields.items():
        inner = value.get(name)
        if inner is None:
            inner = field.default
        is_text = type(inner) is str and field.type_name == "a string"
        if is_text and not _apply_to_scalar(field.rules, inner):  # most values end here
            visited[name] = inner
        elif type(inner) is list and (valid := _find_valid_list(inner, field)):
            visited[name] = orjson.loads(valid)
        elif inner is not None:
            visited[name] = _visit(inner, field, f"{path}.{name}", errors)
        elif name in schema.required:
            errors.append(_to_error(path, Problem(f"has no {name}", f"set {name}")))
            visited[name] = _MALFORMED
    return visited


def _find_valid_list(items: list[Any], schema: Schema) -> bytes | None:
    """Return a short list as normalized JSON, or None if it must be visited.

    Generated routes repeat most of their matches, filters and parents, so the result is cached.
    """
    try:
        encoded = orjson.dumps(items)
    except TypeError:
        return None
    if len(encoded) > _MAX_CACHED_BYTES or b"null" in encoded:  # an infinite number becomes null
        return None
    return _normalize_json(encoded, schema)


@lru_cache(maxsize=1024)
def _normalize_json(encoded: bytes, schema: Schema) -> bytes | None:
    errors: list[FieldError] = []
    visited = _visit(orjson.loads(encoded), schema, "", errors)
    return None if errors else orjson.dumps(visited)


def _to_error(path: str, problem: Problem) -> FieldError:
    path = f"{path}.{problem.field}".replace(".[", "[").strip(".")
    return FieldError(f"{path or 'the object'}, which {problem.text}", path, problem.remedy)
