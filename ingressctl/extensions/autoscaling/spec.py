"""Resolve a revision's scaling settings from its annotations and config-autoscaler."""

import math

from ingressctl.api.knative.autoscaler_config import MIN_TARGET, AutoscalerConfig
from ingressctl.api.knative.autoscaling import CONCURRENCY, RPS, WEIGHTED_ALGORITHMS, Annotations
from ingressctl.core.results.scaling import ScalingSpec

RPS_UTILIZATION = 0.7
DEFAULT_TIMEOUT_SECONDS = 300


def resolve(
    annotations: Annotations,
    config: AutoscalerConfig,
    *,
    container_concurrency: int = 0,
    timeout: float = 0,
    is_reachable: bool = True,
) -> ScalingSpec:
    """Return the settings of a revision. Malformed annotations count as absent."""
    number, integer, seconds = annotations.get_float, annotations.get_int, annotations.get_seconds
    metric = RPS if annotations.get("metric") == RPS else CONCURRENCY
    capacity, utilization = _resolve_capacity(annotations, config, metric, container_concurrency)
    window = int(seconds("window", config.stable_window))
    panic_window = window * number("panic-window-percentage", config.panic_window_percentage) / 100
    threshold = number("panic-threshold-percentage", config.panic_threshold_percentage)
    initial = integer("initial-scale", config.initial_scale)
    return ScalingSpec(
        metric=metric,
        target=max(MIN_TARGET, capacity * utilization),
        capacity=capacity,
        target_burst_capacity=number("target-burst-capacity", config.target_burst_capacity),
        container_concurrency=container_concurrency,
        timeout=timeout or DEFAULT_TIMEOUT_SECONDS,
        stable_window=window,
        panic_window=max(1, math.floor(panic_window + 0.5)),
        is_weighted=annotations.get("metric-aggregation-algorithm") in WEIGHTED_ALGORITHMS,
        panic_threshold=threshold / 100,
        max_scale_up_rate=config.max_scale_up_rate,
        max_scale_down_rate=config.max_scale_down_rate,
        scale_down_delay=seconds("scale-down-delay", config.scale_down_delay),
        min_scale=integer("min-scale", config.min_scale),
        max_scale=integer("max-scale", config.max_scale),
        initial_scale=initial
        if initial or config.allow_zero_initial_scale
        else config.initial_scale,
        activation_scale=integer("activation-scale", 0),
        can_scale_to_zero=config.enable_scale_to_zero,
        retention=seconds(
            "scale-to-zero-pod-retention-period", config.scale_to_zero_pod_retention_period
        ),
        is_reachable=is_reachable,
    )


def _resolve_capacity(
    annotations: Annotations, config: AutoscalerConfig, metric: str, limit: int
) -> tuple[float, float]:
    """Return the capacity of one replica, and the fraction of it to aim for."""
    if metric == RPS:
        capacity = annotations.get_float("target", config.requests_per_second_target_default)
        utilization = RPS_UTILIZATION
    else:
        default = limit or config.container_concurrency_target_default
        capacity = min(annotations.get_float("target", default), limit or math.inf)
        utilization = config.concurrency_utilization
    percentage = annotations.get_float("target-utilization-percentage", 0)
    return capacity, percentage / 100 or utilization
