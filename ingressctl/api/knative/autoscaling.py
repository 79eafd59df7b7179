"""Read and validate the autoscaling.knative.dev annotations. Error messages match Knative's."""

import math
from collections.abc import Callable, Iterator, Mapping
from functools import lru_cache
from typing import NamedTuple

from ingressctl.api.formats.go import go_values
from ingressctl.api.knative.autoscaler_config import (
    HPA,
    KPA,
    MAX_WINDOW_SECONDS,
    MIN_TARGET,
    MIN_WINDOW_SECONDS,
    AutoscalerConfig,
)
from ingressctl.api.kserve.inferenceservices import Component
from ingressctl.api.records import Record

PREFIX = "autoscaling.knative.dev/"
CONCURRENCY = "concurrency"
RPS = "rps"
WEIGHTED_ALGORITHMS = ("weighted-exponential", "weightedExponential")

_MAX_INT32 = 2**31 - 1
_PERCENTAGES = {
    "panic-window-percentage": (1, 100),
    "panic-threshold-percentage": (110, 1000),
    "target-utilization-percentage": (1, 100),
}
_RETENTION = "scale-to-zero-pod-retention-period"
_MIN_SECONDS = {"window": MIN_WINDOW_SECONDS, "scale-down-delay": 0, _RETENTION: 0}


class AnnotationViolation(NamedTuple):
    """A validation message and the annotations that it concerns."""

    message: str
    keys: tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.message}: {', '.join(self.keys)}"


@lru_cache(maxsize=64)
def list_spellings(name: str) -> tuple[str, str]:
    """Return an annotation's key and its legacy camelCase key."""
    first, *rest = name.split("-")
    return PREFIX + name, PREFIX + first + "".join(map(str.capitalize, rest))


class Annotations(Record):
    """A revision's annotations, looked up by kebab-case name without the prefix."""

    values: Mapping[str, str]

    def get_key(self, name: str) -> str:
        """Return the key in use. The legacy camelCase key counts only if it is the only one."""
        key, legacy = list_spellings(name)
        return legacy if legacy in self.values and key not in self.values else key

    def get(self, name: str) -> str | None:
        """Return an annotation's text."""
        value = self.values.get(self.get_key(name))
        return None if value is None else str(value)

    def get_int(self, name: str, default: int) -> int:
        """Return an integer, or the default if it is absent or malformed."""
        return self._get_number(name, go_values.parse_int, default)

    def get_float(self, name: str, default: float) -> float:
        """Return a float, or the default if it is absent, malformed or not finite."""
        return self._get_number(name, go_values.parse_float, default)

    def get_seconds(self, name: str, default: float) -> float:
        """Return a duration, or the default if it is absent or malformed."""
        return self._get_number(name, go_values.parse_duration, default)

    def _get_number[Number: (int, float)](
        self, name: str, parse: Callable[[str], Number], default: Number
    ) -> Number:
        if not (text := self.get(name)):
            return default
        try:
            value = parse(text)
        except ValueError:
            return default
        return value if math.isfinite(value) else default


def build_annotations(component: Component) -> dict[str, str]:
    """Return annotations for a component's scaling fields that are set, and always min-scale."""
    scale: dict[str, object] = {
        "target": component.scaleTarget,
        "metric": component.scaleMetric,
        "min-scale": 1 if component.minReplicas is None else component.minReplicas,
        "max-scale": component.maxReplicas or None,
    }
    return {PREFIX + name: str(value) for name, value in scale.items() if value is not None}


def validate(values: Mapping[str, str], config: AutoscalerConfig) -> list[AnnotationViolation]:
    """Return every violation. Those with the same message are merged, as in Knative."""
    annotations = Annotations(values)
    keys: dict[str, set[str]] = {}
    for key, message in (
        *_check_values(annotations, config),
        *_check_bounds(annotations, config),
        *_check_initial_scale(annotations, config),
    ):
        keys.setdefault(message, set()).add(key)
    return [AnnotationViolation(message, tuple(sorted(keys[message]))) for message in keys]


def _check_values(annotations: Annotations, config: AutoscalerConfig) -> Iterator[tuple[str, str]]:
    """Yield the key and message for each annotation that is invalid by itself."""
    declared = annotations.get("class")
    effective = config.pod_autoscaler_class if declared is None else declared
    checks: dict[str, Callable[[str, str], str]] = {
        "class": _check_class,
        "metric": lambda _, text: _check_metric(text, effective),
        "metric-aggregation-algorithm": lambda _, text: _check_algorithm(text, declared),
        "target": _check_target,
        "target-burst-capacity": _check_burst_capacity,
        **dict.fromkeys(("min-scale", "max-scale"), _check_scale),
        **dict.fromkeys(_PERCENTAGES, _check_percentage),
        **dict.fromkeys(_MIN_SECONDS, _check_duration),
    }
    for name, check in checks.items():
        if (text := annotations.get(name)) is None:
            continue
        try:
            message = check(name, text)
        except ValueError:
            message = _format_invalid(text)
        if message:
            yield annotations.get_key(name), message


def _check_class(name: str, text: str) -> str:
    is_unknown = text.endswith(".knative.dev") and text not in (KPA, HPA)
    return _format_invalid(text) if is_unknown else ""


def _check_metric(text: str, autoscaler: str) -> str:
    is_valid = {KPA: text in (CONCURRENCY, RPS), HPA: bool(text)}.get(autoscaler, True)
    return "" if is_valid else _format_invalid(text)


def _check_algorithm(text: str, autoscaler: str | None) -> str:
    is_valid = autoscaler != KPA or text in ("", "linear", *WEIGHTED_ALGORITHMS)
    return "" if is_valid else _format_invalid(text)


def _check_target(name: str, text: str) -> str:
    is_small = go_values.parse_float(text) < MIN_TARGET
    return f"target {text} should be at least {MIN_TARGET}" if is_small else ""


def _check_burst_capacity(name: str, text: str) -> str:
    value = go_values.parse_float(text)
    return _format_invalid(text) if value < 0 and value != -1 else ""


def _check_scale(name: str, text: str) -> str:
    try:
        is_valid = go_values.parse_int(text) >= 0
    except go_values.OutOfRangeError:
        is_valid = False
    return "" if is_valid else _format_range(0, text, _MAX_INT32)


def _check_percentage(name: str, text: str) -> str:
    value, (low, high) = go_values.parse_float(text), _PERCENTAGES[name]
    return _format_range(low, text, high) if value < low or value > high else ""


def _check_duration(name: str, text: str) -> str:
    seconds, low = go_values.parse_duration(text), _MIN_SECONDS[name]
    if not low <= seconds <= MAX_WINDOW_SECONDS:
        return _format_range(f"{low}s", text, go_values.format_duration(MAX_WINDOW_SECONDS))
    if seconds % 1 and name != _RETENTION:
        return "must be specified with at most second precision"
    return ""


def _check_bounds(annotations: Annotations, config: AutoscalerConfig) -> Iterator[tuple[str, str]]:
    low, high = (max(0, annotations.get_int(name, 0)) for name in ("min-scale", "max-scale"))
    if 0 < high < low:
        for name in ("min-scale", "max-scale"):
            yield PREFIX + name, f"max-scale={high} is less than min-scale={low}"
    if (limit := config.max_scale_limit) and annotations.get("max-scale") is not None:
        key = annotations.get_key("max-scale")
        if high > limit:
            yield key, _format_range(1, high, limit)
        elif not high:
            yield key, f"max-scale=0 (unlimited), must be less than {limit}"
    text = annotations.get("activation-scale")
    if text is not None and (message := _check_activation_scale(text, low, high)):
        yield annotations.get_key("activation-scale"), message


def _check_activation_scale(text: str, low: int, high: int) -> str:
    try:
        scale = go_values.parse_int(text)
    except ValueError:
        return _format_invalid(text)
    if scale < low:
        return f"min-scale={low} is greater than activation-scale={scale}"
    if 0 < high < scale:
        return f"max-scale={high} is less than activation-scale={scale}"
    return f"activation-scale={scale} must be greater than 1" if scale < 2 else ""


def _check_initial_scale(
    annotations: Annotations, config: AutoscalerConfig
) -> Iterator[tuple[str, str]]:
    """Yield the errors in the `initial-scale` annotation.

    Knative appends the explanation to the key instead of the message, and so does this check.
    """
    key, text = annotations.get_key("initial-scale"), annotations.get("initial-scale")
    if text is None:
        return
    try:
        scale = go_values.parse_int(text, bits=64)
    except ValueError:
        yield key, _format_invalid(text)
        return
    if scale < 0:
        yield f"{key} must be greater than 0", _format_invalid(text)
    elif scale == 0 and not config.allow_zero_initial_scale:
        yield f"{key}=0 not allowed by cluster", _format_invalid(text)


def _format_invalid(text: str) -> str:
    return f"invalid value: {text}"


def _format_range(low: object, value: object, high: object) -> str:
    return f"expected {low} <= {value} <= {high}"
