"""Evaluate the `checks` of a field case: selectors, paths and operators.

An unknown field, operator or measure fails the case.
"""

import fnmatch
import json
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from tests.cases import paths

FIELDS = frozenset("select where path measure of op value provider version".split())
MAY_BE_EMPTY = frozenset("absent unique noneIn sum count minLength maxLength maxBytes".split())
WITHOUT_VALUE = frozenset("unique present absent admitted".split())


@dataclass(frozen=True)
class CheckContext:
    """The objects and measurements that a check can inspect.

    `providers` holds the providers under test, as the cases name them. `xds` lists the resources of
    a configuration version as (kind, names, JSON).
    """

    objects: tuple[Raw, ...]
    generated: tuple[Raw, ...]
    measure: Callable[[str, str], Any]
    admitted: Callable[[Raw], str]
    xds: Callable[[str], Iterable[tuple[str, tuple[str, ...], Any]]]
    router_configs: Callable[[], Iterable[tuple[Ref, Any]]]
    providers: frozenset[str]


def evaluate(check: Mapping[str, Any], context: CheckContext) -> list[str]:
    """Evaluate one check and return its failures."""
    unknown = set(check) - FIELDS
    operator = check.get("op")
    if unknown or operator not in OPERATORS or ("select" in check) == ("measure" in check):
        return [f"invalid check: {dict(check)}"]
    if "value" not in check and operator not in WITHOUT_VALUE:
        return [f"operator {operator} needs a value: {dict(check)}"]
    if check.get("provider", "") and check["provider"] not in context.providers:
        return []
    try:
        reasons = (
            _check_measure(check, context)
            if "measure" in check
            else _check_selection(check, context)
        )
    except (paths.PathSyntaxError, LookupError, TypeError, ValueError) as error:
        reasons = [str(error)]
    return [f"{_format_check(check)}: {reason}" for reason in reasons]


def _format_check(check: Mapping[str, Any]) -> str:
    what = check.get("select") or check.get("measure")
    return f"{what} {check.get('path', '')} {check['op']} {check.get('value', '')!r}"


def _check_measure(check: Mapping[str, Any], context: CheckContext) -> list[str]:
    measured = context.measure(check["measure"], check.get("of", ""))
    found = list(measured) if isinstance(measured, list) else [measured]
    many = isinstance(measured, list)
    return OPERATORS[check["op"]](found, check.get("value"), many)


def _check_selection(check: Mapping[str, Any], context: CheckContext) -> list[str]:
    operator, path = check["op"], check.get("path", "")
    selected = [
        value for value in select(check["select"], context, check) if _matches_where(value, check)
    ]
    if operator == "admitted":
        refusals = [context.admitted(value) for value in selected]
        return [text for text in refusals if text] or _check_not_empty(selected, operator)
    if operator == "count" and not path:
        return OPERATORS["count"](selected, check["value"], True)
    found = [paths.find(value, path) for value in selected]
    reasons = _check_not_empty(selected, operator)
    if not reasons and operator not in MAY_BE_EMPTY and not _has_enough_values(operator, found):
        reasons = ["the path matches no value"]
    if reasons or operator == "present":
        return reasons
    if operator in AGGREGATE_OPERATORS:
        together = [value for values in found for value in values]
        return OPERATORS[operator](together, check.get("value"), True)
    many = paths.is_many(path)
    return [
        failure for values in found for failure in OPERATORS[operator](values, check["value"], many)
    ]


def _has_enough_values(operator: str, found: list[list[Any]]) -> bool:
    return any(found) if operator in AGGREGATE_OPERATORS else all(found)


def _check_not_empty(selected: list[Any], operator: str) -> list[str]:
    return [] if selected or operator in MAY_BE_EMPTY else ["no such object"]


def _matches_where(value: Any, check: Mapping[str, Any]) -> bool:
    return all(
        any(_is_equal(item, expected) for item in paths.find(value, path))
        for path, expected in (check.get("where") or {}).items()
    )


def select(text: str, context: CheckContext, check: Mapping[str, Any]) -> list[Any]:
    """Return the objects or xDS resources that match a selector."""
    if text == "*":
        return list(context.generated)
    kind, _, name = text.rpartition(" ")
    if kind.startswith("xds "):
        expected = kind.removeprefix("xds ")
        resources = context.xds(check.get("version", "last"))
        return [
            body
            for found, titles, body in resources
            if found == expected and any(fnmatch.fnmatchcase(title, name) for title in titles)
        ]
    if kind == "RouterConfig":
        return [body for ref, body in context.router_configs() if _matches_name(ref, name)]
    return [
        obj
        for obj in context.objects
        if _is_kind(ref_of(obj), kind) and _matches_name(ref_of(obj), name)
    ]


def _is_kind(ref: Ref, kind: str) -> bool:
    return str(ref).partition(" ")[0] == kind


def _matches_name(ref: Ref, pattern: str) -> bool:
    if pattern == "*":
        return True
    namespace, slash, name = pattern.rpartition("/")
    return fnmatch.fnmatchcase(ref.name, name) and fnmatch.fnmatchcase(
        ref.namespace, namespace if slash else ""
    )


def _is_equal(actual: Any, expected: Any) -> bool:
    if isinstance(actual, bool) or isinstance(expected, bool):
        return actual is expected
    if isinstance(actual, Mapping) and isinstance(expected, Mapping):
        return set(actual) == set(expected) and all(
            _is_equal(actual[key], expected[key]) for key in actual
        )
    if isinstance(actual, list | tuple) and isinstance(expected, list | tuple):
        return len(actual) == len(expected) and all(map(_is_equal, actual, expected, strict=True))
    return bool(actual == expected)


def _to_canonical_json(value: Any) -> str:
    return json.dumps(_sort_recursively(value), sort_keys=True, default=str)


def _sort_recursively(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key: _sort_recursively(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return sorted((_sort_recursively(item) for item in value), key=_to_canonical_json)
    return float(value) if isinstance(value, int) and not isinstance(value, bool) else value


Operator = Callable[[list[Any], Any, bool], list[str]]


def _fail_unless(passed: bool, found: Any) -> list[str]:
    return [] if passed else [f"found {found!r}"]


def _equals(found: list[Any], value: Any, many: bool) -> list[str]:
    actual = found if many or len(found) != 1 else found[0]
    return _fail_unless(_is_equal(actual, value), actual)


def _equals_set(found: list[Any], value: Any, many: bool) -> list[str]:
    actual = found if many or len(found) != 1 else found[0]
    return _fail_unless(_to_canonical_json(actual) == _to_canonical_json(value), actual)


def _contains(item: Any, value: Any) -> bool:
    if _is_equal(item, value):
        return True
    if isinstance(item, str):
        return str(value) in item
    return isinstance(item, list | tuple) and any(_is_equal(part, value) for part in item)


def _to_floats(found: list[Any]) -> list[float]:
    return [float(item) for item in found]


def _build_length_operator(test: Callable[[int, int], bool]) -> Operator:
    def check_length(found: list[Any], value: Any, many: bool) -> list[str]:
        return [f"length {len(item)}: {item!r}" for item in found if not test(len(item), value)]

    return check_length


def _measure_json_bytes(value: Any) -> int:
    return len(json.dumps(value, separators=(",", ":"), ensure_ascii=False).encode())


def _is_unique(found: list[Any]) -> bool:
    return len({_to_canonical_json([item]) for item in found}) == len(found)


OPERATORS: Mapping[str, Operator] = {
    "equals": _equals,
    "equalsSet": _equals_set,
    "contains": lambda found, value, _: _fail_unless(
        any(_contains(item, value) for item in found), found
    ),
    "allEqual": lambda found, value, _: _fail_unless(
        all(_is_equal(item, value) for item in found), found
    ),
    "allIn": lambda found, value, _: _fail_unless(
        all(any(_is_equal(item, option) for option in value) for item in found), found
    ),
    "noneIn": lambda found, value, _: _fail_unless(
        not any(_is_equal(item, option) for item in found for option in value), found
    ),
    "allMatch": lambda found, value, _: _fail_unless(
        all(re.search(value, str(item)) for item in found), found
    ),
    "unique": lambda found, _, __: _fail_unless(_is_unique(found), found),
    "present": lambda found, _, __: _fail_unless(bool(found), found),
    "absent": lambda found, _, __: _fail_unless(not found, found),
    "count": lambda found, value, _: _fail_unless(len(found) == value, f"{len(found)}"),
    "sum": lambda found, value, _: _fail_unless(sum(_to_floats(found)) == float(value), found),
    "eachLength": _build_length_operator(lambda actual, expected: actual == expected),
    "minLength": _build_length_operator(lambda actual, expected: actual >= expected),
    "maxLength": _build_length_operator(lambda actual, expected: actual <= expected),
    "maxBytes": lambda found, value, _: _fail_unless(
        all(_measure_json_bytes(item) <= value for item in found),
        [_measure_json_bytes(item) for item in found],
    ),
    "atLeast": lambda found, value, _: _fail_unless(
        all(number >= value for number in _to_floats(found)), found
    ),
    "atMost": lambda found, value, _: _fail_unless(
        all(number <= value for number in _to_floats(found)), found
    ),
    "admitted": lambda found, _, __: _fail_unless(bool(found), found),
}
AGGREGATE_OPERATORS = frozenset("allEqual allIn noneIn allMatch unique absent count".split())
