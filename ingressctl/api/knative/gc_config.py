"""The parser for config-gc, which limits how many unrouted revisions are kept."""

from collections.abc import Mapping

from ingressctl.api.formats.go import go_values
from ingressctl.api.knative.serving_config import ConfigKeyError, parse_integer
from ingressctl.api.records import Record

NAME = "config-gc"

_DISABLED = "disabled"
_MIN_KEY, _MAX_KEY = "min-non-active-revisions", "max-non-active-revisions"


class GcConfig(Record, kw_only=True):
    """The retention policy of each Configuration. Durations are in seconds; None is disabled."""

    retain_since_create: float | None
    retain_since_last_active: float | None
    min_revisions: int
    max_revisions: int | None


def parse(data: Mapping[str, str]) -> GcConfig:
    """Parse config-gc. Raises ConfigKeyError."""
    maximum = _parse_maximum(data.get(_MAX_KEY) or "1000")
    return GcConfig(
        retain_since_create=_parse_duration(data, "retain-since-create-time", "48h"),
        retain_since_last_active=_parse_duration(data, "retain-since-last-active-time", "15h"),
        min_revisions=parse_integer(data, _MIN_KEY, 20, high=maximum),
        max_revisions=maximum,
    )


def _parse_maximum(text: str) -> int | None:
    return None if text.lower() == _DISABLED else parse_integer({_MAX_KEY: text}, _MAX_KEY, 0)


def _parse_duration(data: Mapping[str, str], key: str, default: str) -> float | None:
    text = data.get(key) or default
    if text.lower() == _DISABLED:
        return None
    try:
        seconds = go_values.parse_duration(text)
    except ValueError:
        problem = f"is {text!r}, which is neither a duration such as {default} nor {_DISABLED}"
        raise ConfigKeyError(key, problem) from None
    if seconds < 0:
        raise ConfigKeyError(key, f"is {text}, but must not be negative")
    return seconds
