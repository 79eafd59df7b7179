"""Resolve the scaling settings of a workload that runs locally."""

from collections.abc import Mapping

from ingressctl.api.knative import autoscaler_config, autoscaling
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.results.scaling import ScalingSpec
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.autoscaling import spec
from ingressctl.proxy.local.workloads import Workload

DEFAULT_MAX_REPLICAS = 4
"""Applies if a service sets no maximum, because one machine cannot grow like a cluster."""


def load_config(snapshot: Snapshot, namespace: str) -> AutoscalerConfig:
    """Return config-autoscaler, with an initial scale of 0 by default. Raises ConfigError."""
    ref = Ref("", "ConfigMap", namespace, autoscaler_config.NAME)
    data = (snapshot.get(ref) or {}).get("data") or {}
    try:
        config = autoscaler_config.parse(data)
    except ConfigError as error:
        raise ConfigError(f"{ref}: {error}") from None
    return config if "initial-scale" in data else replace(config, initial_scale=0)


def resolve_spec(workload: Workload, config: AutoscalerConfig) -> ScalingSpec:
    """Return a workload's settings. Raises ConfigError."""
    values = _drop_foreign_target(workload.annotations)
    if violations := autoscaling.validate(values, config):
        raise ConfigError("; ".join(map(str, violations)))
    result = spec.resolve(
        autoscaling.Annotations(values),
        config,
        container_concurrency=max(0, workload.container_concurrency or 0),
        timeout=max(0, workload.timeout or 0),
    )
    requested = (result.min_scale, result.initial_scale, result.activation_scale)
    max_scale = result.max_scale or max(DEFAULT_MAX_REPLICAS, *requested)
    return replace(result, max_scale=max_scale, stream_timeout=workload.stream_timeout)


def _drop_foreign_target(values: Mapping[str, str]) -> Mapping[str, str]:
    """Scale on concurrency instead of CPU, memory or a custom metric, which are not measured."""
    annotations = autoscaling.Annotations(values)
    is_hpa = annotations.get("class") == autoscaler_config.HPA
    if not is_hpa and annotations.get("metric") not in ("cpu", "memory"):
        return values
    dropped = {annotations.get_key(name) for name in ("metric", "target")}
    return {key: text for key, text in values.items() if key not in dropped}
