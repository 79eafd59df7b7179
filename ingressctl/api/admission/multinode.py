"""Validation of multi-node predictors, which are those with a workerSpec."""

from collections.abc import Iterable, Iterator

from ingressctl.api.admission import gpus
from ingressctl.api.admission.scaling import CLASS_ANNOTATION
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.models.inferenceservices import InferenceService, Model
from ingressctl.api.kserve.models.pods import EnvVar, WorkerSpec
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

SIZE_VARIABLES = ("PIPELINE_PARALLEL_SIZE", "TENSOR_PARALLEL_SIZE")

_PREDICTOR = "spec.predictor"
_WORKER = "spec.predictor.workerSpec"


def validate(
    service: InferenceService, *, differs: Differs, peers: Iterable[Raw]
) -> Iterator[FieldError]:
    """Validate the predictor if it has a workerSpec."""
    predictor = service.spec.predictor
    worker = predictor.workerSpec
    if worker is None:
        return
    prefix = f'the InferenceService "{service.metadata.name}" is invalid: '
    if predictor.model is not None:
        yield from _validate_model(predictor.model, prefix, service)
        if differs(Switch.REQUIRE_WORKER_RUNTIME):
            yield from _validate_runtime_has_workers(predictor.model, service, peers)
    yield from validate_worker_spec(worker, prefix, _WORKER, article="")
    for index, container in enumerate(worker.containers or []):
        if gpus.has_unknown(container.resources, service.metadata.annotations):
            yield _reject_unknown_gpu(prefix, f"{_WORKER}.containers[{index}].resources")


def validate_worker_spec(
    worker: WorkerSpec, prefix: str, path: str, *, article: str
) -> Iterator[FieldError]:
    """Validate the workerSpec of a service or runtime.

    `article` reproduces a difference in wording between KServe's two messages.
    """
    if len(worker.containers or []) > 1:
        yield FieldError(
            f"{prefix}setting multiple containers in workerSpec is not allowed",
            f"{path}.containers",
            "keep only one container",
        )
    sizes = (
        ("PipelineParallelSize", "pipelineParallelSize", worker.pipelineParallelSize),
        ("TensorParallelSize", "tensorParallelSize", worker.tensorParallelSize),
    )
    for go_field, field, size in sizes:
        if size is not None and size < 1:
            yield FieldError(
                f"{prefix}{article}WorkerSpec.{go_field} cannot be less than 1({size})",
                f"{path}.{field}",
                "use 1 or more",
            )


def validate_size_env(
    variables: Iterable[EnvVar] | None, prefix: str, path: str
) -> Iterator[FieldError]:
    """Reject parallel sizes set as environment variables instead of in workerSpec."""
    names = {variable.name for variable in variables or ()}
    for name in SIZE_VARIABLES:
        if name in names:
            yield FieldError(
                f"{prefix}setting {name} in environment variables is not allowed",
                path,
                "set the size in workerSpec",
            )


def _validate_model(model: Model, prefix: str, service: InferenceService) -> Iterator[FieldError]:
    path = f"{_PREDICTOR}.model"
    annotations = service.metadata.annotations or {}
    yield from validate_size_env(model.env, prefix, f"{path}.env")
    if gpus.has_unknown(model.resources, annotations):
        yield _reject_unknown_gpu(prefix, f"{path}.resources")
    yield from _validate_storage(model, prefix, path)
    autoscaler = annotations.get(CLASS_ANNOTATION, "")
    if autoscaler != "none":
        yield FieldError(
            f"{prefix}Multinode only supports 'none' autoscaler({autoscaler})",
            f"metadata.annotations[{CLASS_ANNOTATION}]",
            f"set the annotation {CLASS_ANNOTATION} to none",
        )


def _validate_storage(model: Model, prefix: str, path: str) -> Iterator[FieldError]:
    remedy = "store the model on a PVC or in an OCI image: pvc://... or oci://..."
    if model.storageUri is None:
        text = f"{prefix}StorageURI must be set for multinode enabled"
        yield FieldError(text, f"{path}.storageUri", remedy)
        return
    protocol = model.storageUri.split("://")[0]
    if protocol not in ("pvc", "oci"):
        yield FieldError(
            f"{prefix}Multinode only supports 'pvc' and 'oci' Storage Protocol({protocol})",
            f"{path}.storageUri",
            remedy,
        )


def _reject_unknown_gpu(prefix: str, path: str) -> FieldError:
    return FieldError(
        f"{prefix}Unknown GPU resource type. Set '{gpus.ANNOTATION}' annotation to use custom "
        "gpu resource type",
        path,
        f"correct the resource, or add it to the annotation {gpus.ANNOTATION}",
    )


def _validate_runtime_has_workers(
    model: Model, service: InferenceService, peers: Iterable[Raw]
) -> Iterator[FieldError]:
    """Reject a runtime without workerSpec, which makes KServe panic on every reconcile."""
    runtime = _find_runtime(model.runtime, service.metadata.namespace or "", peers)
    if runtime is not None and get_mapping(runtime, "spec").get("workerSpec") is None:
        yield FieldError(
            f"workerSpec needs a runtime with workerSpec, and runtime {model.runtime} has none",
            f"{_PREDICTOR}.model.runtime",
            "choose a runtime that has workerSpec, or remove workerSpec from the predictor",
            Switch.REQUIRE_WORKER_RUNTIME,
        )


def _find_runtime(name: str | None, namespace: str, peers: Iterable[Raw]) -> Raw | None:
    """Find a runtime by name, preferring a namespaced one to a cluster-scoped one."""
    if not name:
        return None
    candidates = (("ServingRuntime", namespace, name), ("ClusterServingRuntime", "", name))
    found = {get_identity(peer): peer for peer in peers}
    return next((found[key] for key in candidates if key in found), None)


def get_identity(obj: Raw) -> tuple[str, str, str]:
    """Return the kind, namespace and name of a raw object, coerced to strings."""
    metadata = get_mapping(obj, "metadata")
    return (
        str(obj.get("kind")),
        str(metadata.get("namespace") or ""),
        str(metadata.get("name") or ""),
    )
