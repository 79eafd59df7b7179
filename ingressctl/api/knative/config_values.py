"""Parse single values of Knative's ConfigMaps. Every function raises ConfigKeyError."""

from collections.abc import Mapping

from ingressctl.api.formats.go import go_values
from ingressctl.api.knative.serving_config import ConfigKeyError


def parse_choice(data: Mapping[str, str], key: str, *choices: str) -> str:
    """Return the value at a key, which must be one of the choices. The first is the default."""
    value = data.get(key, choices[0])
    if value not in choices:
        raise ConfigKeyError(key, f"is {value!r}; use {' or '.join(choices)}")
    return value


def parse_seconds(
    data: Mapping[str, str], key: str, default: str, *, allow_zero: bool = False
) -> float:
    """Return the positive duration at a key."""
    text = data.get(key, default)
    try:
        seconds = go_values.parse_duration(text)
    except ValueError:
        seconds = -1
    if seconds < 0 or not (seconds or allow_zero):
        raise ConfigKeyError(key, f"is {text!r}, which is not a positive duration such as 30s")
    return seconds
