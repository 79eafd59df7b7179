r"""Evaluate kubectl-style JSONPath templates.

    {.items[*].metadata.name}
    {range .items[*]}{.metadata.name}{"\t"}{.status.url}{"\n"}{end}
    {.status.conditions[?(@.type=="Ready")].status}

Braces hold a path, a quoted string, ``range`` or ``end``; other text is copied. A missing field
produces no output. Multiple results of one path are separated by spaces.
"""

import json
import operator
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

Values = list[Any]
Selector = Callable[[Any], Iterable[Any]]

_FIELD = re.compile(r"(?:\\.|[^\\.\[\]\s{}()=!<>'\"])+")
_SLICE = re.compile(r"\s*(-?\d*)\s*:\s*(-?\d*)\s*(?::\s*(-?\d*)\s*)?")
_FILTER = re.compile(r"\?\(\s*(@.*?)\s*(?:(==|!=|<=|>=|<|>)\s*(.+?)\s*)?\)", re.DOTALL)
_COMPARE: Mapping[str, Callable[[Any, Any], Any]] = {
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}


class JsonPathError(ValueError):
    """The template is invalid. The message is user-facing."""


@dataclass(slots=True)
class _Range:
    """A ``range`` block, whose parts are rendered for each result of its path."""

    path: tuple[Selector, ...]
    parts: list[Any] = field(default_factory=list)


def render(template: str, value: Any) -> str:
    """Render a template against a value. Raises JsonPathError."""
    wrapped = template if "{" in template else f"{{{template}}}"
    return "".join(_render_parts(_parse_template(wrapped), value))


def _render_parts(parts: Iterable[Any], current: Any) -> Iterator[str]:
    for part in parts:
        if isinstance(part, str):
            yield part
        elif isinstance(part, _Range):
            for item in _evaluate(part.path, current):
                yield from _render_parts(part.parts, item)
        else:
            yield " ".join(map(_format_value, _evaluate(part, current)))


def _format_value(value: Any) -> str:
    if isinstance(value, str):
        return value
    return "" if value is None else json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _evaluate(path: Sequence[Selector], value: Any) -> Values:
    found: Values = [value]
    for step in path:
        found = [after for before in found for after in step(before)]
    return found


def _parse_template(template: str) -> list[Any]:
    """Parse a template into text, paths and ranges."""
    stack: list[list[Any]] = [[]]
    for text, inner in _tokenize(template):
        if text:
            stack[-1].append(text)
        expression = inner.strip()
        if not expression:
            continue
        if expression == "end":
            if len(stack) == 1:
                raise JsonPathError("{end} has no matching {range}")
            stack.pop()
        elif expression.startswith("range "):
            block = _Range(_parse_path(expression.removeprefix("range ").strip()))
            stack[-1].append(block)
            stack.append(block.parts)
        elif expression[0] in "\"'":
            stack[-1].append(_parse_string(expression))
        else:
            stack[-1].append(_parse_path(expression))
    if len(stack) > 1:
        raise JsonPathError("{range} has no matching {end}")
    return stack[0]


def _tokenize(template: str) -> Iterator[tuple[str, str]]:
    """Yield pairs of literal text and the expression in the braces that follow it."""
    position = 0
    while position < len(template):
        start = template.find("{", position)
        if start < 0:
            yield template[position:], ""
            return
        end = _find_closing_brace(template, start)
        yield template[position:start], template[start + 1 : end]
        position = end + 1


def _find_closing_brace(template: str, start: int) -> int:
    quote = ""
    position = start + 1
    while position < len(template):
        char = template[position]
        if char == "\\" and quote:
            position += 1
        elif quote:
            quote = "" if char == quote else quote
        elif char in "\"'":
            quote = char
        elif char == "}":
            return position
        position += 1
    raise JsonPathError(f"unclosed brace: {template[start:]}")


def _parse_string(text: str) -> str:
    """Parse a quoted string with JSON escapes."""
    if len(text) < 2 or text[-1] != text[0]:
        raise JsonPathError(f"unclosed quote: {text}")
    inner = text[1:-1] if text[0] == '"' else text[1:-1].replace('"', '\\"').replace("\\'", "'")
    try:
        return str(json.loads(f'"{inner}"'))
    except ValueError:
        raise JsonPathError(f"{text} is not a valid string") from None


def _parse_path(text: str) -> tuple[Selector, ...]:
    """Parse a path such as ``.a.b[0]``, ``$.a`` or ``@.a``."""
    position = 1 if text[:1] in ("$", "@") else 0
    steps: list[Selector] = []
    while position < len(text):
        if text.startswith("..", position):
            position, name = _parse_field_name(text, position + 2)
            steps.append(_select_recursively(name))
        elif text[position] == ".":
            if position + 1 == len(text):
                break  # "." alone is the value itself
            if text[position + 1] == "[":
                position += 1
                continue
            position, name = _parse_field_name(text, position + 1)
            steps.append(_select_all if name == "*" else _select_field(name))
        elif text[position] == "[":
            end = _find_closing_bracket(text, position)
            steps.append(_parse_subscript(text[position + 1 : end].strip()))
            position = end + 1
        else:
            raise JsonPathError(f"{text!r} is not a valid path; example: .metadata.name")
    return tuple(steps)


def _parse_field_name(text: str, position: int) -> tuple[int, str]:
    found = _FIELD.match(text, position)
    if found is None:
        raise JsonPathError(f"{text!r} has no field at character {position + 1}")
    return found.end(), re.sub(r"\\(.)", r"\1", found[0])


def _find_closing_bracket(text: str, start: int) -> int:
    depth, quote = 0, ""
    for position in range(start, len(text)):
        char = text[position]
        if quote:
            quote = "" if char == quote else quote
        elif char in "\"'":
            quote = char
        elif char == "[":
            depth += 1
        elif char == "]":
            depth -= 1
            if not depth:
                return position
    raise JsonPathError(f"unclosed bracket: {text[start:]}")


def _parse_subscript(text: str) -> Selector:
    """Parse the contents of brackets: a wildcard, indexes, a slice, names or a filter."""
    if text == "*":
        return _select_all
    if text.startswith("?"):
        return _parse_filter(text)
    sliced = _SLICE.fullmatch(text)
    if sliced:
        return _select_slice(*(int(part) if part else None for part in sliced.groups()))
    parts = [part.strip() for part in text.split(",")]
    if all(re.fullmatch(r"-?\d+", part) for part in parts):
        return _select_indexes([int(part) for part in parts])
    names = [_parse_string(part) if part[:1] in ("'", '"') else part for part in parts]
    if not all(names):
        raise JsonPathError(f"[{text}] has an empty field name")
    return lambda value: (found for name in names for found in _select_field(name)(value))


def _select_all(value: Any) -> Iterable[Any]:
    if isinstance(value, Mapping):
        return value.values()
    return value if isinstance(value, list) else ()


def _select_field(name: str) -> Selector:
    def step(value: Any) -> Iterable[Any]:
        return (value[name],) if isinstance(value, Mapping) and name in value else ()

    return step


def _select_recursively(name: str) -> Selector:
    select = _select_all if name == "*" else _select_field(name)

    def step(value: Any) -> Iterator[Any]:
        yield from select(value)
        for inner in _select_all(value):
            yield from step(inner)

    return step


def _select_indexes(positions: list[int]) -> Selector:
    def step(value: Any) -> Iterable[Any]:
        if not isinstance(value, list):
            return ()
        return [value[position] for position in positions if -len(value) <= position < len(value)]

    return step


def _select_slice(*parts: int | None) -> Selector:
    if 0 in parts[2:]:
        raise JsonPathError("the step of a slice cannot be 0")
    return lambda value: value[slice(*parts)] if isinstance(value, list) else ()


def _parse_filter(text: str) -> Selector:
    found = _FILTER.fullmatch(text)
    if found is None:
        raise JsonPathError(f'[{text}] is not a valid filter; example: [?(@.type=="Ready")]')
    path, comparison, right = _parse_path(found[1]), found[2], found[3]
    expected = _parse_operand(right) if comparison else None

    def is_match(item: Any) -> bool:
        values = _evaluate(path, item)
        if not comparison:
            return bool(values)
        return bool(values) and _compare(comparison, values[0], expected)

    return lambda value: [item for item in _select_all(value) if is_match(item)]


def _parse_operand(text: str) -> Any:
    if text[:1] in ("'", '"'):
        return _parse_string(text)
    try:
        return json.loads(text)
    except ValueError:
        raise JsonPathError(f"{text} is neither a number nor a quoted string") from None


def _compare(comparison: str, left: Any, right: Any) -> bool:
    try:
        return bool(_COMPARE[comparison](left, right))
    except TypeError:
        return False
