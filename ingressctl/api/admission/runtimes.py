"""Validation of ServingRuntimes and ClusterServingRuntimes.

Priorities are compared across runtimes of the same kind and namespace, so that automatic selection
never depends on age alone. Disabled runtimes are not validated.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api.admission import containers, gpus, multinode, schema
from ingressctl.api.admission.implementations import KSERVE_CONTAINER
from ingressctl.api.kserve.models.servingruntimes import ServingRuntime, Spec, SupportedModelFormat
from ingressctl.api.kserve.releases import NO_FEATURES, Feature, Features
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

_WORKER_CONTAINER = "worker-container"


def validate(
    runtime: ServingRuntime,
    *,
    kind: str,
    differs: Differs,
    peers: Iterable[Raw],
    lacking: Features = NO_FEATURES,
) -> Iterator[FieldError]:
    """Yield every validation error of the runtime, in KServe's order."""
    if runtime.spec.disabled:
        return
    others = tuple(_iter_siblings(runtime, kind, peers))
    if others or differs(Switch.VALIDATE_RUNTIME_PRIORITIES):
        yield from _validate_consistent_priorities(
            runtime, kind, "" if others else Switch.VALIDATE_RUNTIME_PRIORITIES
        )
    for other in others:
        if other.metadata.name != runtime.metadata.name:
            yield from _validate_distinct_priorities(runtime, other, kind)
    prefix = f"the {kind} {runtime.metadata.name} is invalid: "
    if Feature.BLOCKED_ENV not in lacking:
        yield from containers.validate_pod_env(runtime.spec, prefix, "spec")
    yield from _validate_workers(runtime, prefix, others, lacking)


def _iter_siblings(
    runtime: ServingRuntime, kind: str, peers: Iterable[Raw]
) -> Iterator[ServingRuntime]:
    """Yield the well-formed runtimes of the same kind and namespace, sorted by name."""
    namespace = runtime.metadata.namespace or ""
    siblings = [peer for peer in peers if multinode.get_identity(peer)[:2] == (kind, namespace)]
    for peer in sorted(siblings, key=multinode.get_identity):
        parsed, _ = schema.parse(ServingRuntime, peer)
        if parsed is not None:
            yield parsed


def _validate_consistent_priorities(
    runtime: ServingRuntime, kind: str, difference: str
) -> Iterator[FieldError]:
    """Require all entries for a model format to have the priority of the first."""
    first: dict[str, int | None] = {}
    for index, entry in enumerate(runtime.spec.supportedModelFormats or []):
        if not entry.autoSelect:
            continue
        priority = first.setdefault(entry.name, entry.priority)
        if None not in (priority, entry.priority) and priority != entry.priority:
            yield FieldError(
                f"different priorities assigned for the model format {entry.name} under the "
                f"{kind.lower()} {runtime.metadata.name}",
                f"spec.supportedModelFormats[{index}].priority",
                f"use {priority}, as in the first entry of that format",
                difference,
            )


def _validate_distinct_priorities(
    new: ServingRuntime, old: ServingRuntime, kind: str
) -> Iterator[FieldError]:
    if old.spec.disabled or bool(new.spec.multiModel) != bool(old.spec.multiModel):
        return
    if not set(new.spec.protocolVersions or ()) & set(old.spec.protocolVersions or ()):
        return
    names = f"{kind.lower()}s {old.metadata.name} and {new.metadata.name}"
    scope = f" in namespace {new.metadata.namespace}" if kind == "ServingRuntime" else ""
    for index, entry in enumerate(new.spec.supportedModelFormats or []):
        if any(
            _has_priority_conflict(entry, other) for other in old.spec.supportedModelFormats or []
        ):
            yield FieldError(
                f"same priority assigned for the model format {entry.name} in the {names}{scope}",
                f"spec.supportedModelFormats[{index}].priority",
                "use a different priority; the runtime with the higher one is selected",
            )


def _has_priority_conflict(entry: SupportedModelFormat, other: SupportedModelFormat) -> bool:
    return bool(
        entry.autoSelect
        and other.autoSelect
        and entry.name.lower() == other.name.lower()
        and entry.version == other.version
        and entry.priority is not None
        and entry.priority == other.priority
    )


def _validate_workers(
    runtime: ServingRuntime, prefix: str, others: tuple[ServingRuntime, ...], lacking: Features
) -> Iterator[FieldError]:
    worker = runtime.spec.workerSpec
    if worker is None:
        stored = (other for other in others if other.metadata.name == runtime.metadata.name)
        if any(other.spec.workerSpec is not None for other in stored):
            yield FieldError(
                f"{prefix}removing workerSpec where it already exists is not allowed",
                "spec.workerSpec",
                "keep workerSpec, or create a runtime with a different name",
            )
        return
    yield from _validate_serving_container(runtime.spec, prefix)
    if Feature.BLOCKED_ENV not in lacking:
        yield from containers.validate_pod_env(worker, prefix, "spec.workerSpec")
    yield from multinode.validate_worker_spec(worker, prefix, "spec.workerSpec", article="the ")
    for index, container in enumerate((worker.containers or [])[:1]):
        is_worker = container.name == _WORKER_CONTAINER
        if is_worker and gpus.has_unknown(container.resources, runtime.spec.annotations):
            yield _reject_unknown_gpu(
                prefix, _WORKER_CONTAINER, f"spec.workerSpec.containers[{index}]"
            )


def _validate_serving_container(spec: Spec, prefix: str) -> Iterator[FieldError]:
    for index, container in enumerate(spec.containers or []):
        if container.name != KSERVE_CONTAINER:
            continue
        path = f"spec.containers[{index}]"
        yield from multinode.validate_size_env(container.env, prefix, f"{path}.env")
        if gpus.has_unknown(container.resources, spec.annotations):
            yield _reject_unknown_gpu(prefix, KSERVE_CONTAINER, path)


def _reject_unknown_gpu(prefix: str, container: str, path: str) -> FieldError:
    return FieldError(
        f"{prefix}unknown GPU resource type in a container({container})",
        f"{path}.resources",
        f"correct the resource, or add it to the annotation {gpus.ANNOTATION} of spec.annotations",
    )
