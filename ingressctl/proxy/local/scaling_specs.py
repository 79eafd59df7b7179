"""Find the scaling settings of the workload behind a Service, for running it locally."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from ingressctl.api.knative import autoscaler_config, autoscaling, keys
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.autoscaling import spec
from ingressctl.core.autoscaling.spec import ScalingSpec
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Service
from ingressctl.core.serving.resources import REVISION
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.explain.graph_resolver import strip_revision

DEFAULT_MAX_REPLICAS = 4
"""Applies if a service sets no maximum, because one machine cannot grow like a cluster."""


class _Workload(NamedTuple):
    annotations: Mapping[str, str]
    container_concurrency: int | None = None
    timeout: int | None = None


def load_config(world: Snapshot, namespace: str) -> AutoscalerConfig:
    """Return config-autoscaler, with an initial scale of 0 by default. Raises ConfigError."""
    ref = Ref("", "ConfigMap", namespace, autoscaler_config.NAME)
    data = (world.get(ref) or {}).get("data") or {}
    try:
        config = autoscaler_config.parse(data)
    except ConfigError as error:
        raise ConfigError(f"{ref}: {error}") from None
    return config if "initial-scale" in data else replace(config, initial_scale=0)


def find_spec(service: Service, world: Snapshot, config: AutoscalerConfig) -> ScalingSpec:
    """Return a Service's settings, or the defaults if it has no workload. Raises ConfigError."""
    workload = next(_find_workloads(service, world), _Workload({}))
    values = _drop_foreign_target(workload.annotations)
    if violations := autoscaling.validate(values, config):
        raise ConfigError(f"{service.name}.{service.namespace}: {'; '.join(map(str, violations))}")
    result = spec.resolve(
        autoscaling.Annotations(values),
        config,
        container_concurrency=max(0, workload.container_concurrency or 0),
        timeout=max(0, workload.timeout or 0),
    )
    requested = (result.min_scale, result.initial_scale, result.activation_scale)
    return replace(result, max_scale=result.max_scale or max(DEFAULT_MAX_REPLICAS, *requested))


def find_parent_name(service: Service, world: Snapshot) -> str:
    """Return the name of the Knative Service or Configuration that a revision belongs to."""
    revision = world.get(Ref(*REVISION.identity, service.namespace, service.name)) or {}
    if name := labels_of(revision).get(keys.CONFIGURATION):
        return name
    for obj in world.list(KNATIVE_SERVICE, service.namespace):
        spec = get_spec(obj)
        pinned = (target.get("revisionName") for target in spec.get("traffic") or ())
        if service.name in (ref_of(spec.get("template") or {}).name, *pinned):
            return ref_of(obj).name
    return strip_revision(service).name


def _find_workloads(service: Service, world: Snapshot) -> Iterator[_Workload]:
    """Yield the Service's Revision or Knative Service, then its InferenceService component."""
    if revision := world.get(Ref(*REVISION.identity, service.namespace, service.name)):
        yield _read_template(revision)
    for name in (service.name, find_parent_name(service, world)):
        if obj := world.get(Ref(*KNATIVE_SERVICE, service.namespace, name)):
            yield _read_template(get_spec(obj).get("template") or {})
    for obj in world.list(inferenceservices.KIND, service.namespace):
        if service.name.startswith(f"{obj['metadata']['name']}-"):
            yield from _find_component(service.name, inferenceservices.InferenceService(obj))


def _read_template(template: Raw) -> _Workload:
    limits = get_spec(template)
    return _Workload(
        annotations_of(template), limits.get("containerConcurrency"), limits.get("timeoutSeconds")
    )


def _find_component(name: str, owner: inferenceservices.InferenceService) -> Iterator[_Workload]:
    components = {
        **{owner.canary_name(canary): canary.predictor for canary in owner.canaries},
        **{owner.object_name(kind): component for kind, component in owner.components},
    }
    if (component := components.get(name)) is not None:
        annotations = {
            **owner.annotations,
            **(component.annotations or {}),
            **autoscaling.build_annotations(component),
        }
        yield _Workload(annotations, component.containerConcurrency, component.timeout)


def _drop_foreign_target(values: Mapping[str, str]) -> Mapping[str, str]:
    """Scale on concurrency instead of CPU, memory or a custom metric, which are not measured."""
    annotations = autoscaling.Annotations(values)
    is_hpa = annotations.get("class") == autoscaler_config.HPA
    if not is_hpa and annotations.get("metric") not in ("cpu", "memory"):
        return values
    dropped = {annotations.get_key(name) for name in ("metric", "target")}
    return {key: text for key, text in values.items() if key not in dropped}
