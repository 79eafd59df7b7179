"""Field paths as they appear in findings, such as ``spec.canary[0].name``."""

import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from ingressctl.api.refs import MAPPINGS

_STEP = re.compile(r'\["?([^\]"]*)"?\]|([^.\[]+)')


def get_value(obj: Mapping[str, Any], path: str) -> Any:
    """Return the value at a path, or None."""
    value: Any = obj
    for subscript, name in split(path):
        if isinstance(value, MAPPINGS):
            value = value.get(subscript or name)
        elif isinstance(value, list) and subscript.isdecimal() and int(subscript) < len(value):
            value = value[int(subscript)]
        else:
            return None
    return value


@lru_cache(maxsize=256)
def split(path: str) -> tuple[tuple[str, str], ...]:
    """Return the steps of a path. Each is a subscript and a name, of which one is empty."""
    return tuple(_STEP.findall(path))


def prefix_message(path: str, message: str) -> str:
    """Start a message with the path of its field, without naming the field twice."""
    if path in message:
        return message
    # KServe starts some messages with a parent: "spec.canary[0]: predictor.name is required".
    parent, colon, rest = message.partition(": ")
    if not (colon and path.startswith((f"{parent}.", f"{parent}["))):
        return f"{path}: {message}"
    child = path.removeprefix(parent).removeprefix(".")
    return message if child in rest else f"{path}: {rest}"
