"""Comparison of a document value with the operand of a query.

The value's type determines how the operand is read. gjson treats a non-numeric operand as 0 when
comparing it with a number. With `typed`, the two are unequal instead, and an operand such as `0.5
&& b<1` is read as its leading number.
"""

import operator
from collections.abc import Callable
from typing import Any

from ingressctl.api.formats.gjson.documents import MISSING
from ingressctl.api.formats.gjson.wildcards import compile_wildcard

Predicate = Callable[[Any], bool]

OPERATORS: dict[str, Callable[[Any, Any], bool]] = {
    "=": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}
_TRUE_WORDS = frozenset({"1", "t", "true"})
_FALSE_WORDS = frozenset({"0", "f", "false"})


def compile_predicate(op: str, operand: str, *, typed: bool) -> Predicate:
    """Return a predicate that compares a value, possibly MISSING, with the operand."""
    if operand[:1] == "~":
        return _compile_tilde_test(op, operand[1:])
    if not op:
        return lambda value: value is not MISSING
    test_string, test_number = (
        _compile_string_test(op, operand),
        _compile_number_test(op, operand, typed=typed),
    )
    if_true, if_false = _compare_booleans(op, operand)

    def predicate(value: Any) -> bool:
        if isinstance(value, str):
            return test_string(value)
        if value is True:
            return if_true
        if value is False:
            return if_false
        return isinstance(value, int | float) and test_number(value)

    return predicate


def _compile_string_test(op: str, operand: str) -> Callable[[str], bool]:
    if op in OPERATORS:
        compare = OPERATORS[op]
        return lambda value: compare(value, operand)
    matches = compile_wildcard(operand)
    if op == "%":
        return matches
    return lambda value: op == "!%" and not matches(value)


def _compile_number_test(op: str, operand: str, *, typed: bool) -> Callable[[float], bool]:
    compare = OPERATORS.get(op)
    number = parse_number(operand)
    if compare is None:
        return _match_nothing
    if number is None and typed:
        number = _parse_leading_number(operand)
    if number is None and typed:
        return _match_anything if op == "!=" else _match_nothing
    right = number or 0.0
    return lambda value: compare(as_float(value), right)


def _compare_booleans(op: str, operand: str) -> tuple[bool, bool]:
    """Return the result of the comparison for the values true and false."""
    if_true = {
        "=": operand == "true",
        "!=": operand != "true",
        ">": operand == "false",
        ">=": True,
    }
    if_false = {
        "=": operand == "false",
        "!=": operand != "false",
        "<": operand == "true",
        "<=": True,
    }
    return if_true.get(op, False), if_false.get(op, False)


def _compile_tilde_test(op: str, word: str) -> Predicate:
    """Compile ``~true`` and similar, which coerce the value to a boolean before comparing."""
    passes = {"*": _exists, "null": _is_nullish, "true": is_truthy, "false": _is_falsy}.get(word)
    if passes is None:
        return _match_nothing
    if_true, if_false = _compare_booleans(op, "true") if op else (True, True)
    return lambda value: if_true if passes(value) else if_false


def _match_nothing(value: Any) -> bool:
    return False


def _match_anything(value: Any) -> bool:
    return True


def _exists(value: Any) -> bool:
    return value is not MISSING


def _is_nullish(value: Any) -> bool:
    return value is None or value is MISSING


def is_truthy(value: Any) -> bool:
    """Return whether gjson reads a value as the Boolean true."""
    if isinstance(value, str):
        return value.lower() in _TRUE_WORDS
    return isinstance(value, int | float) and value != 0


def _is_falsy(value: Any) -> bool:
    if isinstance(value, str):
        return value.lower() in _FALSE_WORDS
    return _is_nullish(value) or (isinstance(value, int | float) and value == 0)


def parse_number(operand: str) -> float | None:
    """Parse the operand as Go parses a float, or return None if it is not a number."""
    if _has_python_only_syntax(operand):
        return None
    try:
        if operand[:4].lower().lstrip("+-").startswith("0x"):
            return float.fromhex(operand) if "p" in operand.lower() else None
        return float(operand)
    except ValueError:
        return None
    except OverflowError:
        return float("-inf" if operand[0] == "-" else "inf")


def _parse_leading_number(operand: str) -> float | None:
    """Parse the part of the operand before its first space."""
    start, space, _ = operand.partition(" ")
    return parse_number(start) if space else None


def _has_python_only_syntax(operand: str) -> bool:
    """Detect padding and non-ASCII digits, which Python accepts in a float but Go does not."""
    return not operand.isascii() or operand != operand.strip()


def as_float(value: float) -> float:
    """Convert a number to a 64-bit float, overflowing to infinity."""
    try:
        return float(value)
    except OverflowError:
        return float("-inf") if value < 0 else float("inf")
