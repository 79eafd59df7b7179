"""A typed cursor into a manifest, and the refusals that refer to its fields.

Messages use the text of Knative's webhook, so that they match what kubectl would print.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any

from ingressctl.api.formats.go import integers
from ingressctl.api.formats.messages import spelling, type_advice
from ingressctl.api.knative.serving_config import FEATURES, Features
from ingressctl.api.records import Record
from ingressctl.api.refusals import FieldError

MAX_INT32 = 2**31 - 1
UNKNOWN_FIELD_REMEDY = "remove it; Knative does not allow it"

_TYPE_NAMES = {
    dict: "a mapping",
    list: "a list",
    str: "a string",
    int: "an integer",
    bool: "true or false",
}
_TYPE_ADVICE: dict[type, Callable[[object], str]] = {
    dict: lambda _: "write key: value pairs below the field",
    list: lambda _: 'start each item with "- "',
    str: type_advice.suggest_string,
    int: type_advice.suggest_integer,
    bool: type_advice.suggest_boolean,
}


class WrongTypeError(ValueError):
    """A field has the wrong type, so the object cannot be processed further."""

    def __init__(self, path: str, expected: type, value: object = None) -> None:
        super().__init__(f"{path} must be {_TYPE_NAMES[expected]}")
        self.refusal = FieldError(str(self), path, _TYPE_ADVICE[expected](value))


def format_absence(field: str) -> str:
    """Return Knative's message for a required field that is not set."""
    return f"missing field(s): {field}"


class Node(Record):
    """A mapping and its path. Absent fields read as empty; others may raise WrongTypeError."""

    data: dict[str, Any]
    path: str = ""

    def locate(self, key: str) -> str:
        """Return the path of a field, or of the node itself for ""."""
        if "." in key or "/" in key:
            return f'{self.path}["{key}"]'
        return f"{self.path}.{key}" if self.path and key else self.path or key

    def has(self, key: str) -> bool:
        """Return whether a field is present and not null."""
        return self.data.get(key) is not None

    def get_text(self, key: str) -> str:
        """Return a string field."""
        return self._get(key, str) or ""

    def get_number(self, key: str) -> int:
        """Return an integer field."""
        return self._get(key, int) or 0

    def get_flag(self, key: str) -> bool:
        """Return a Boolean field."""
        return self._get(key, bool) or False

    def get_strings(self, key: str) -> dict[str, str]:
        """Return a map of strings, such as labels."""
        node = self.get_child(key)
        return {str(name): node.get_text(name) for name in node.data}

    def get_child(self, key: str) -> Node:
        """Return a nested mapping."""
        data = self._get(key, dict)
        return Node({} if data is None else data, self.locate(key))

    def list_children(self, key: str) -> list[Node]:
        """Return the mappings in a list."""
        nodes = []
        for index, item in enumerate(self._get(key, list) or ()):
            path = f"{self.locate(key)}[{index}]"
            if not isinstance(item, dict):
                raise WrongTypeError(path, dict)
            nodes.append(Node(item, path))
        return nodes

    def set_default(self, key: str, value: object) -> None:
        """Set a field that is absent or null."""
        if not self.has(key):
            self.data[key] = value

    def ensure_child(self, key: str) -> Node:
        """Return a nested mapping, adding it if it is absent."""
        self.set_default(key, {})
        return self.get_child(key)

    def refuse(self, key: str, message: str, remedy: str) -> FieldError:
        """Return a refusal of a field."""
        return FieldError(message, self.locate(key), remedy)

    def refuse_value(self, key: str, remedy: str) -> FieldError:
        """Return a refusal of a field's value."""
        return self.refuse(key, f"invalid value: {self.data.get(key)}", remedy)

    def refuse_field(self, key: str, remedy: str = "remove the field") -> FieldError:
        """Return a refusal of a field's presence."""
        return self.refuse(key, f"must not set the field(s): {key}", remedy)

    def refuse_absence(self, key: str, remedy: str = "") -> FieldError:
        """Return a refusal of a field's absence."""
        return self.refuse(key, format_absence(key), remedy or f"set {key}")

    def _get[T](self, key: str, expected: type[T]) -> T | None:
        value = self.data.get(key)
        if value is None or type(value) is expected:
            return value
        value = integers.normalize(value)
        if not isinstance(value, expected) or (isinstance(value, bool) and expected is int):
            raise WrongTypeError(self.locate(str(key)), expected, value)
        return value


def require(node: Node, *keys: str) -> Iterator[FieldError]:
    """Refuse each of these string fields that is empty."""
    return (node.refuse_absence(key) for key in keys if not node.get_text(key))


def require_one_of(node: Node, *keys: str) -> Iterator[FieldError]:
    """Refuse a node that sets none or several of these fields."""
    present = [key for key in keys if node.data.get(key) not in (None, "")]
    if len(present) != 1:
        count, names = ("both" if present else "neither"), ", ".join(present or keys)
        yield node.refuse("", f"expected exactly one, got {count}: {names}", "set one of them")


def check_range(
    node: Node, key: str, low: int, high: int = MAX_INT32, remedy: str = ""
) -> Iterator[FieldError]:
    """Refuse an integer that is present and out of bounds."""
    if node.has(key) and not low <= (value := node.get_number(key)) <= high:
        message = f"expected {low} <= {value} <= {high}"
        yield node.refuse(key, message, remedy or "use a value in that range")


def check_choice(node: Node, key: str, *choices: str) -> Iterator[FieldError]:
    """Refuse a string that is neither empty nor one of the choices."""
    if node.get_text(key) not in ("", *choices):
        yield node.refuse_value(key, f"use {' or '.join(choices)}")


def check_fields(
    node: Node, allowed: Collection[str], synonyms: Mapping[str, str] | None = None
) -> Iterator[FieldError]:
    """Refuse every other field that has a value. `synonyms` maps other APIs' names to these."""
    for key in node.data:
        if key not in allowed and _is_set(node, key):
            closest = (synonyms or {}).get(key) or spelling.suggest(str(key), sorted(allowed))
            remedy = f"did you mean {closest}?" if closest else UNKNOWN_FIELD_REMEDY
            yield node.refuse_field(str(key), remedy)


def check_gates(node: Node, gates: Mapping[str, str], features: Features) -> Iterator[FieldError]:
    """Refuse the fields whose flag in `gates` is disabled."""
    for key, flag in gates.items():
        if _is_set(node, key) and not features.is_allowed(flag):
            yield node.refuse_field(key, suggest_flag(flag))


def suggest_flag(flag: str) -> str:
    """Return the remedy for using a feature that is off."""
    return f"set {flag}: enabled in ConfigMap {FEATURES}, or remove the field"


def _is_set(node: Node, key: str) -> bool:
    """Return whether a field differs from Go's zero value. An empty mapping does."""
    return node.data.get(key) not in (None, False, "", [])
