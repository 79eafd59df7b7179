"""Path modifiers such as ``@keys`` and literals such as ``!true``.

A modifier without a result returns MISSING. Some return an array even for a missing input:
`nope|@keys` is the empty array, which exists.
"""

import json
from collections.abc import Callable, Iterator
from typing import Any

from ingressctl.api.formats.gjson.comparisons import is_truthy
from ingressctl.api.formats.gjson.documents import MISSING, InvalidJsonError, parse_json
from ingressctl.api.formats.gjson.scanner import find_value_end

Getter = Callable[[Any], Any]
Modifier = Callable[[Any, str], Any]


def _pass_through(value: Any, argument: str) -> Any:
    return value


def _reverse(value: Any, argument: str) -> Any:
    if isinstance(value, list):
        return value[::-1]
    return dict(reversed(value.items())) if isinstance(value, dict) else value


def _flatten(value: Any, argument: str) -> Any:
    if not isinstance(value, list):
        return value
    deep = _is_option_set(argument, "deep")
    return list(_iter_leaves(value, deep=deep))


def _iter_leaves(values: list[Any], *, deep: bool) -> Iterator[Any]:
    for value in values:
        if isinstance(value, list):
            yield from _iter_leaves(value, deep=True) if deep else value
        else:
            yield value


def _join(value: Any, argument: str) -> Any:
    """Merge objects. The last duplicate key wins, or the first with `preserve`."""
    if not isinstance(value, list):
        return value
    objects = [item for item in value if isinstance(item, dict)]
    if _is_option_set(argument, "preserve"):
        objects.reverse()
    joined: dict[str, Any] = {}
    for item in objects:
        joined.update(item)
    return joined


def _list_keys(value: Any, argument: str) -> Any:
    if isinstance(value, dict):
        return list(value)
    if isinstance(value, list):
        return [None] * len(value)
    return [] if value is MISSING else [None]


def _list_values(value: Any, argument: str) -> Any:
    if isinstance(value, dict):
        return list(value.values())
    if isinstance(value, list):
        return value
    return [] if value is MISSING else [value]


def _to_text(value: Any, argument: str) -> str:
    if value is MISSING:
        return ""
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _from_text(value: Any, argument: str) -> Any:
    if not isinstance(value, str):
        return MISSING if value is None else value
    return parse_lenient(value)


def _group(value: Any, argument: str) -> Any:
    """Convert an object of arrays to an array of objects."""
    if not isinstance(value, dict):
        return MISSING
    rows: list[dict[str, Any]] = []
    for key, items in value.items():
        for pos, item in enumerate(items if isinstance(items, list) else ()):
            if pos == len(rows):
                rows.append({})
            rows[pos][key] = item
    return rows


MODIFIERS: dict[str, Modifier] = {
    "this": _pass_through,
    "valid": _pass_through,
    "pretty": _pass_through,
    "ugly": _pass_through,
    "reverse": _reverse,
    "flatten": _flatten,
    "join": _join,
    "keys": _list_keys,
    "values": _list_values,
    "tostr": _to_text,
    "fromstr": _from_text,
    "group": _group,
}
"""Every modifier except `dig`, whose argument is a path."""
NAMES = frozenset({*MODIFIERS, "dig"})


def _is_option_set(argument: str, name: str) -> bool:
    """Read a boolean option from a modifier's JSON argument."""
    options = parse_lenient(argument)
    return isinstance(options, dict) and is_truthy(options.get(name))


def parse_lenient(text: str) -> Any:
    """Parse a JSON value, or infer one from its first characters if it is invalid."""
    try:
        return parse_json(text)
    except InvalidJsonError:
        return _infer_from_prefix(text.strip())


def _infer_from_prefix(text: str) -> Any:
    if text[:1] in ("t", "f"):
        return text[0] == "t"
    if text[:2] == "nu":
        return None
    if text[:1] and text[0] in "+-0123456789iINn":
        return 0.0
    return text[1:].partition('"')[0] if text[:1] == '"' else MISSING


def dig(value: Any, getter: Getter) -> list[Any]:
    """Collect the path's results in the value and all its descendants, depth first."""
    found: list[Any] = []
    stack = [value]
    while stack:
        item = stack.pop()
        result = getter(item)
        if result is not MISSING:
            found.append(result)
        children = (
            item.values() if isinstance(item, dict) else item if isinstance(item, list) else ()
        )
        stack.extend(reversed(list(children)))
    return found


def parse_name(path: str) -> str:
    """Return the modifier name after the leading @, whether or not it is known."""
    for pos in range(1, len(path)):
        if path[pos] in ":|.":
            return path[1:pos]
    return path[1:]


def split_argument(path: str) -> tuple[str, str]:
    """Return the leading modifier's argument and the rest of the path."""
    rest = path[len(parse_name(path)) + 1 :]
    if rest[:1] != ":":
        return "", rest
    rest = rest[1:]
    if rest[:1] in ("{", "[", '"') and rest:
        end = find_value_end(rest)
        return rest[:end], rest[end:]
    pos = 0
    while pos < len(rest) and rest[pos] != "|":
        pos += find_value_end(rest[pos:]) if rest[pos] in '{["(' else 1
    return rest[:pos], rest[pos:]


def parse_literal(path: str) -> tuple[Any, str] | None:
    """Return the value of a leading ``!LITERAL`` and the rest of the path, or None."""
    text = path[1:]
    if text[:1] and text[0] in '{["+-0123456789':
        end = len(text) if text[0] not in "{[" else find_value_end(text)
        return parse_lenient(text[:end]), text[end:]
    cuts = [pos for pos in (text.find("|"), text.find(".")) if pos >= 0]
    end = min(cuts, default=len(text))
    if text[:end].lower() not in ("true", "false", "null", "nan", "inf"):
        return None
    return parse_lenient(text[:end]), text[end:]
