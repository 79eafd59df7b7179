"""Identify a model by what its pods run: its storage, and its containers with their runtime.

A canary and a predictor with the same model have the same hash. Scaling, resources, probes and
scheduling are not part of it. Clusters store these hashes, so changing one restarts rollouts.
"""

from __future__ import annotations

import hashlib

import msgspec

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError
from ingressctl.sources.kserve.inferenceservice.podspec import predictor_pod
from ingressctl.sources.kserve.inferenceservice.podspec.predictor_pod import ResolvedPredictor
from ingressctl.sources.kserve.inferenceservice.rollout import target
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import canaries

_FIELDS = ("storageUri", "uri", "storage", "image", "command", "args", "envFrom")


def identify_component(scope: ServiceScope, component: str) -> str:
    """Return the hash of a component's model, or "" if its runtime is unknown."""
    if component != "predictor":
        spec = scope.get_component_spec(component)
        return _hash(spec, spec)
    try:
        return _hash_predictor(scope, _resolve_predictor(scope))
    except ComponentError:  # the components phase reports it
        return ""


def identify_canary(scope: ServiceScope, name: str) -> str:
    """Return the hash of the model that a plan rolls out, or "" if its runtime is unknown."""
    if not scope.is_standard:
        return identify_component(scope, name)
    spec = target.get_spec(scope.service, scope.mode, name)
    try:
        stable = _resolve_predictor(scope)
        if stable.effects:  # KServe applies a canary's server defaults twice, to the same effect
            stable = replace(stable, effects=replace(stable.effects, model=stable.written["model"]))
        canary = canaries.select_runtime(spec, stable, scope.service, reader=scope.reader)
        return _hash_predictor(scope, canary)
    except ComponentError:
        return ""


def _resolve_predictor(scope: ServiceScope) -> ResolvedPredictor:
    service = scope.service
    spec = predictor_pod.normalize(scope.get_component_spec("predictor"))
    serving = inferenceservices.get_recorded_runtime(service.status, service.namespace)
    return predictor_pod.select_runtime(spec, service, reader=scope.reader, serving=serving)


def _hash_predictor(scope: ServiceScope, predictor: ResolvedPredictor) -> str:
    if predictor.choice and predictor.choice.named.assumed and uid_of(scope.service.raw):
        return ""  # the cluster's hashes are those of its real runtime
    pod = predictor_pod.build_pod(predictor, scope.service, reader=scope.reader)
    return _hash(predictor.written, {**pod.fields, "containers": list(pod.containers)})


def _hash(spec: Raw, pod: Raw) -> str:
    model, art = get_mapping(spec, "model"), get_mapping(spec, "art")
    parts = (
        {key: model.get(key) for key in ("storageUri", "storage")},  # the rest is in the pod
        {**art, "image": art.get("image") or art.get("runtimeVersion")},
        *list_items(spec, "storageUris"),
        *list_items(pod, "initContainers"),
        *list_items(pod, "containers"),
    )
    volumes = {str(volume.get("name")): volume for volume in list_items(pod, "volumes")}
    encoded = msgspec.json.encode([volumes, *map(_describe, parts)], order="sorted")
    return hashlib.sha256(encoded).hexdigest()[:16]


def _describe(part: Raw) -> Raw:
    env = {
        str(variable.get("name")): variable.get("value") or variable.get("valueFrom")
        for variable in list_items(part, "env")
    }
    return {"env": env, **{key: part[key] for key in _FIELDS if part.get(key)}}
