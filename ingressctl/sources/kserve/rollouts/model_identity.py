"""Identify a model by what its pods run: its storage, and its containers with their runtime.

A canary and a predictor with the same model have the same identity, `PREFIX.SUFFIX`. The suffix is
a hash of every field that can matter. The prefix covers fewer. Neither may change, because the
stored verdicts name their models by them.
In Knative mode, `@DIGEST` follows once Knative has resolved the image tags.

Every field counts unless it is known not to change the answers, so another `subPath`, `workingDir`
or `serviceAccountName` makes a new model. `runtime`, `runtimeVersion` and `protocolVersion` count
only if they change the pod. Labels and annotations count only if the pod reads them through the
downward API.
"""

from ingressctl.api.formats.digests import hash_value
from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.knative import autoscaling
from ingressctl.api.kserve import inferenceservices, pod_texts
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields, predictor_pod
from ingressctl.sources.kserve.inferenceservice.podspec.predictor_pod import ResolvedPredictor
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import promotions
from ingressctl.sources.kserve.pods import names
from ingressctl.sources.kserve.rollouts import target

_PREFIX_FIELDS = ("storageUri", "uri", "storage", "image", "command", "args", "envFrom")
_RUNTIME_SELECTORS = ("runtime", "runtimeVersion", "protocolVersion")
"""The pod shows their effect. Naming the runtime that was selected anyway makes no new model."""
_SIDECAR_ANNOTATIONS = (f"{names.INTERNAL}logger", f"{names.INTERNAL}batcher")


def identify_component(scope: ServiceScope, component: str) -> str:
    """Return the hash of a component's model, or "" if its runtime is unknown."""
    if component != "predictor":
        spec = scope.get_component_spec(component)
        return _identify(spec, model_fields.describe(spec, scope.service.raw["metadata"], spec))
    try:
        return _hash_predictor(scope, _resolve_predictor(scope))
    except ComponentError:  # the components phase reports it
        return ""


def identify_canary(scope: ServiceScope, name: str) -> str:
    """Return the hash of the model that a plan rolls out, or "" if its runtime is unknown."""
    if not scope.is_standard:
        return identify_component(scope, name)
    try:
        return _hash_predictor(scope, _resolve_canary(scope, name))
    except ComponentError:
        return ""


def identify_revision(revision: Raw) -> str:
    """Return the identity of the model in a Revision or its template.

    KServe has moved the storage to annotations there, so it differs from that of the spec.
    """
    spec = get_mapping(revision, "spec")
    return _identify(spec, *describe_template(revision)) + hash_images(revision)


def describe_template(revision: Raw) -> tuple[Raw, ...]:
    """Return the fields of a Revision or its template that can select the model."""
    spec, metadata = get_mapping(revision, "spec"), get_mapping(revision, "metadata")
    injected = {
        key: text
        for key, text in get_mapping(metadata, "annotations").items()
        if key.startswith(names.INTERNAL) and not key.startswith(_SIDECAR_ANNOTATIONS)
    }
    return model_fields.describe(spec, metadata), injected


def hash_template(template: Raw) -> str:
    """Hash a Revision template's pod and autoscaler settings, or return "" if there is none."""
    annotations = get_mapping(template, "metadata", "annotations").items()
    scaling = {key: value for key, value in annotations if key.startswith(autoscaling.PREFIX)}
    return hash_value([template.get("spec"), scaling]) if template else ""


def hash_images(revision: Raw) -> str:
    """Return the last part of a Revision's identity, or "" if no tag of it is resolved."""
    status = revision.get("status")
    containers = (
        *list_items(status, "containerStatuses"),
        *list_items(status, "initContainerStatuses"),
    )
    digests = [str(item.get("imageDigest") or "").rpartition("@")[2] for item in containers]
    return f"@{hash_value(digests)}" if any(digests) else ""


def has_model(revision: Raw, template: Raw) -> bool:
    """Return whether a Revision has the model of a template that ingressctl has built."""
    running, desired = (
        model_fields.describe(get_mapping(obj, "spec"), get_mapping(obj, "metadata"))
        for obj in promotions.align_formats(revision, template)
    )
    return running == desired and promotions.runs_model(revision, template)  # adds the storage


def has_runtime(scope: ServiceScope, template: Raw, canary: str | None = None) -> bool:
    """Return whether a pod template that KServe has written has what the runtime gives to it."""
    try:
        resolved = _resolve_predictor(scope) if canary is None else _resolve_canary(scope, canary)
        pod = predictor_pod.build_pod(resolved, scope.service, reader=scope.reader)
    except ComponentError:
        return True  # the model has no identity either
    written = resolved.choice.serves.spec.get("containers") if resolved.choice else None
    return not pod_texts.is_missing_any(written, desired=pod.containers, stored=template)


def hash_own_spec(scope: ServiceScope, canary: str) -> str:
    """Hash the part of a canary's model that only the service's owner can change."""
    specs = [target.get_spec(scope.service, scope.mode, canary)]
    if scope.is_standard:  # a canary inherits from the predictor
        specs.append(scope.get_component_spec("predictor"))
    described = []
    for spec in map(predictor_pod.normalize, specs):
        model = model_fields.describe(get_mapping(spec, "model"))
        described.append((model_fields.describe(omit_keys(spec, "model")), model))
    return hash_value(described)


def hash_spec(scope: ServiceScope, canary: str) -> str:
    """Hash all that can decide whether a canary's pods start: its whole spec, and its runtime."""
    spec = omit_keys(target.get_spec(scope.service, scope.mode, canary), "canaryTrafficPercent")
    return hash_value([spec, find_runtime(scope, canary if scope.is_standard else None)])


def hash_predictor(scope: ServiceScope) -> str:
    """Hash a Standard-mode predictor's whole spec and its runtime."""
    return hash_value([scope.get_component_spec("predictor"), find_runtime(scope)])


def hash_runtime(scope: ServiceScope) -> str:
    """Hash the predictor's runtime."""
    return hash_value(find_runtime(scope))


def find_runtime(scope: ServiceScope, canary: str | None = None) -> Raw | None:
    """Return the spec of the runtime of the predictor or a Standard-mode canary, if it is known."""
    try:
        resolved = _resolve_predictor(scope) if canary is None else _resolve_canary(scope, canary)
    except ComponentError:
        return None
    return resolved.choice.serves.spec if resolved.choice else None


def _resolve_predictor(scope: ServiceScope) -> ResolvedPredictor:
    service = scope.service
    spec = predictor_pod.normalize(scope.get_component_spec("predictor"))
    serving = inferenceservices.get_recorded_runtime(service.status, service.namespace)
    return predictor_pod.select_runtime(spec, service, reader=scope.reader, serving=serving)


def _resolve_canary(scope: ServiceScope, name: str) -> ResolvedPredictor:
    spec, stable = target.get_spec(scope.service, scope.mode, name), _resolve_predictor(scope)
    if stable.effects:  # KServe applies a canary's server defaults twice, to the same effect
        stable = replace(stable, effects=replace(stable.effects, model=stable.written["model"]))
    return canaries.select_runtime(spec, stable, scope.service, reader=scope.reader)


def _hash_predictor(scope: ServiceScope, predictor: ResolvedPredictor) -> str:
    if predictor.choice and predictor.choice.named.assumed and uid_of(scope.service.raw):
        return ""  # the cluster's hashes are those of its real runtime
    pod = predictor_pod.build_pod(predictor, scope.service, reader=scope.reader)
    spec = {**predictor.written, **pod.fields, "containers": list(pod.containers)}
    model = omit_keys(get_mapping(spec, "model"), *_RUNTIME_SELECTORS)
    spec["model"] = {key: model.get(key) for key in predictor_pod.NON_CONTAINER_FIELDS}
    metadata = (
        {"labels": pod.labels, "annotations": pod.annotations},
        scope.service.raw["metadata"],
        predictor.written,
    )
    descriptions = [model_fields.describe(spec, *metadata)]
    if predictor.choice and spec.get("workerSpec") is not None:
        workers = get_mapping(predictor.choice.serves.spec, "workerSpec")
        descriptions.append(model_fields.describe(workers, *metadata))
    return _identify(spec, *descriptions)


def _identify(spec: Raw, *descriptions: Raw) -> str:
    return f"{_compute_prefix(spec)}.{hash_value(descriptions)}"


def _compute_prefix(spec: Raw) -> str:
    model, art = get_mapping(spec, "model"), get_mapping(spec, "art")
    parts = (
        {key: model.get(key) for key in ("storageUri", "storage")},  # the rest is in the pod
        {**art, "image": art.get("image") or art.get("runtimeVersion")},
        *list_items(spec, "storageUris"),
        *list_items(spec, "initContainers"),
        *list_items(spec, "containers"),
    )
    volumes = {str(volume.get("name")): volume for volume in list_items(spec, "volumes")}
    return hash_value([volumes, *map(_describe, parts)])


def _describe(part: Raw) -> Raw:
    env = {
        str(variable.get("name")): variable.get("value") or variable.get("valueFrom")
        for variable in list_items(part, "env")
    }
    return {"env": env, **{key: part[key] for key in _PREFIX_FIELDS if part.get(key)}}
