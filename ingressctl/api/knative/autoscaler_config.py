"""Parse and validate Knative's config-autoscaler. Error messages match Knative's."""

import math
from collections.abc import Callable, Iterator, Mapping
from dataclasses import fields
from typing import Any

from ingressctl.api.formats.go import go_values
from ingressctl.api.formats.go.go_values import format_duration
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import Record

NAME = "config-autoscaler"
KPA = "kpa.autoscaling.knative.dev"
HPA = "hpa.autoscaling.knative.dev"

MIN_TARGET = 0.01
MIN_WINDOW_SECONDS = 6
MAX_WINDOW_SECONDS = 3600

type Seconds = float


class AutoscalerConfig(Record):
    """The autoscaler's cluster-wide defaults. Each field is named after its key."""

    pod_autoscaler_class: str = KPA
    enable_scale_to_zero: bool = True
    allow_zero_initial_scale: bool = False
    max_scale_up_rate: float = 1000
    max_scale_down_rate: float = 2
    container_concurrency_target_percentage: float = 70
    container_concurrency_target_default: float = 100
    requests_per_second_target_default: float = 200
    target_burst_capacity: float = 211
    panic_window_percentage: float = 10
    activator_capacity: float = 100
    panic_threshold_percentage: float = 200
    initial_scale: int = 1
    min_scale: int = 0
    max_scale: int = 0
    max_scale_limit: int = 0
    stable_window: Seconds = 60
    scale_down_delay: Seconds = 0
    scale_to_zero_grace_period: Seconds = 30
    scale_to_zero_pod_retention_period: Seconds = 0

    @property
    def concurrency_utilization(self) -> float:
        """The target percentage as a fraction. A value of up to 1 already is one."""
        percentage = self.container_concurrency_target_percentage
        return percentage / 100 if percentage > 1 else percentage


_PARSERS: Mapping[object, Callable[[str], object]] = {
    str: str,
    bool: go_values.parse_bool,
    int: go_values.parse_int,
    float: go_values.parse_float,
    Seconds: go_values.parse_duration,
}
"""The parser for each type of field."""


def parse(data: Mapping[str, object] | None) -> AutoscalerConfig:
    """Parse the ConfigMap's data, ignoring unknown keys. Raises ConfigError.

    Knative accepts NaN and infinity, and then computes meaningless sizes. Here they select the
    default.
    """
    config = AutoscalerConfig(**dict(_parse_fields(data or {})))
    for check in (_check_periods, _check_targets, _check_windows, _check_bounds):
        for problem in check(config):
            raise ConfigError(problem)
    return config


def _parse_fields(data: Mapping[str, object]) -> Iterator[tuple[str, Any]]:
    for field in fields(AutoscalerConfig):
        key = field.name.replace("_", "-")
        if key not in data:
            continue
        try:
            value = _PARSERS[field.type](str(data[key]))
        except ValueError as error:
            raise ConfigError(f'failed to parse data: failed to parse "{key}": {error}') from None
        if not isinstance(value, float) or math.isfinite(value):
            yield field.name, value


def _check_periods(config: AutoscalerConfig) -> Iterator[str]:
    if (grace := config.scale_to_zero_grace_period) <= 0:
        yield f"scale-to-zero-grace-period must be positive, was: {format_duration(grace)}"
    if (delay := config.scale_down_delay) < 0:
        yield f"scale-down-delay cannot be negative, was: {format_duration(delay)}"
    yield from _check_whole_seconds("scale-down-delay", delay)
    if (retention := config.scale_to_zero_pod_retention_period) < 0:
        key = "scale-to-zero-pod-retention-period"
        yield f"{key} cannot be negative, was: {format_duration(retention)}"


def _check_targets(config: AutoscalerConfig) -> Iterator[str]:
    if (burst := config.target_burst_capacity) < 0 and burst != -1:
        allowed = "either non-negative or -1 (for unlimited)"
        yield f"target-burst-capacity must be {allowed}, was: {burst:f}"
    key, fraction = "container-concurrency-target-percentage", config.concurrency_utilization
    if not 0 < fraction <= 1:
        yield f"{key} = {fraction:f} is outside of valid range of (0, 100]"
    if (target := fraction * config.container_concurrency_target_default) < MIN_TARGET:
        yield (
            f"{key} and container-concurrency-target-default yield target concurrency of "
            f"{target:g}, can't be less than {MIN_TARGET}"
        )
    if (rps := config.requests_per_second_target_default) < MIN_TARGET:
        yield f"requests-per-second-target-default must be at least {MIN_TARGET}, was: {rps:g}"
    if config.activator_capacity < 1:
        yield f"activator-capacity = {config.activator_capacity:g}, must be at least 1"
    for direction, rate in (("up", config.max_scale_up_rate), ("down", config.max_scale_down_rate)):
        if rate <= 1:
            yield f"max-scale-{direction}-rate = {rate:g}, must be greater than 1.0"


def _check_windows(config: AutoscalerConfig) -> Iterator[str]:
    if not MIN_WINDOW_SECONDS <= (window := config.stable_window) <= MAX_WINDOW_SECONDS:
        yield f"stable-window = {format_duration(window)}, must be in [6s; 1h0m0s] range"
    yield from _check_whole_seconds("stable-window", window)
    if not 1 <= (percentage := config.panic_window_percentage) <= 100:
        yield f"panic-window-percentage = {percentage:g}, must be in [1, 100] interval"


def _check_bounds(config: AutoscalerConfig) -> Iterator[str]:
    low, high, limit = config.min_scale, config.max_scale, config.max_scale_limit
    if config.initial_scale < (0 if config.allow_zero_initial_scale else 1):
        yield (
            f"initial-scale = {config.initial_scale}, must be at least 0 "
            "(or at least 1 when allow-zero-initial-scale is false)"
        )
    if low < 0:
        yield f"min-scale = {low}, must be at least 0"
    least = 1 if limit > 0 else 0
    if high < least or 0 < limit < high:
        yield f"max-scale = {high}, must be in [{least}, max-scale-limit({limit})] range"
    if limit < 0:
        yield f"max-scale-limit = {limit}, must be at least 0"
    if 0 < high < low:
        yield f"min-scale ({low}) must be less than max-scale ({high})"


def _check_whole_seconds(key: str, seconds: Seconds) -> Iterator[str]:
    if seconds % 1:
        yield f"{key} = {format_duration(seconds)}, must be specified with at most second precision"
