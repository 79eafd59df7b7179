"""Build the predictor's pod by merging its spec with its serving runtime.

A custom predictor has no runtime. Every other predictor is treated as a `model`, including legacy
framework fields that admission has not converted.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.go.budget import BudgetExceededError
from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS, InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.inferenceservice.errors import (
    ComponentError,
    KServePanicError,
    ModelError,
    build_invalid_predictor_error,
)
from ingressctl.sources.kserve.inferenceservice.podspec import (
    images,
    placeholders,
    pods,
    runtime_selection,
    server_types,
)
from ingressctl.sources.kserve.inferenceservice.podspec.pods import (
    COLLOCATED,
    ISVC_NAME,
    MAIN,
    ComponentPod,
)
from ingressctl.sources.kserve.pods import strategic_merge
from ingressctl.sources.kserve.pods.names import WORKER

V2_FRAMEWORKS = frozenset({"triton", "onnx", "huggingface"})
NON_CONTAINER_FIELDS = frozenset(
    "modelFormat runtime runtimeVersion protocolVersion storageUri storage confidential".split()
)


class ResolvedPredictor(Value, frozen=True):
    """A predictor with its selected runtime.

    `written` is the spec in `model` form. `choice` and `effects` are None for a custom predictor.
    """

    written: Raw
    choice: runtime_selection.RuntimeChoice | None = None
    effects: server_types.ServerDefaults | None = None

    @property
    def labels(self) -> Mapping[str, str]:
        """The labels that the runtime's server type adds to routes."""
        return self.effects.labels if self.effects else {}


def normalize(predictor: Raw) -> Raw:
    """Convert a legacy framework field to `model`, as admission does."""
    if predictor.get("model") is not None or predictor.keys().isdisjoint(FRAMEWORKS):
        return predictor
    key = next((name for name in FRAMEWORKS if predictor.get(name) is not None), "")
    if not key:
        return predictor
    model = {"modelFormat": {"name": key}, **predictor[key]}
    if key in V2_FRAMEWORKS:
        model.setdefault("protocolVersion", "v2")
    return {**omit_keys(predictor, key), "model": model}


def get_requirements(predictor: Raw) -> runtime_selection.RuntimeRequirements:
    """Return the runtime requirements of the predictor's model."""
    model = predictor["model"]
    model_format = model.get("modelFormat") or {}
    version = model_format.get("version")
    return runtime_selection.RuntimeRequirements(
        str(model_format.get("name") or ""),
        None if version is None else str(version),
        model.get("protocolVersion"),
        predictor.get("workerSpec") is not None,
    )


def select_runtime(
    predictor: Raw,
    service: InferenceService,
    *,
    reader: Reader,
    serving: Ref | None = None,
) -> ResolvedPredictor:
    """Select the runtime for a normalized predictor. Raises ComponentError."""
    if predictor.get("model") is None:
        return ResolvedPredictor(predictor)
    model = predictor["model"]
    requirements = get_requirements(predictor)
    choice = runtime_selection.choose(
        requirements,
        name=model.get("runtime"),
        service=service.ref,
        serving=serving,
        reader=reader,
    )
    if violation := choice.serves.violation:
        text = f"{choice.serves.ref} is too large: {violation}"
        raise ModelError(text, "RuntimeUnhealthy", text)
    if requirements.workers and not choice.serves.workers:
        raise _build_worker_spec_error(reader)
    effects = server_types.apply_defaults(model, choice.named, service=service.name)
    return ResolvedPredictor(predictor, choice, effects)


def _build_worker_spec_error(reader: Reader) -> ComponentError:
    if not reader.is_enabled(Switch.REQUIRE_WORKER_RUNTIME):
        return KServePanicError("workerSpec needs a runtime with workerSpec")
    text = "workerSpec needs a runtime with workerSpec, but the selected runtime has none"
    return ModelError(text, "InvalidWorkerSpecNotSet", text)


def build_pod(
    selected: ResolvedPredictor,
    service: InferenceService,
    *,
    reader: Reader,
    replaces_arguments: bool = False,
) -> ComponentPod:
    """Return the pod of a resolved predictor. Raises ComponentError.

    Without `replaces_arguments`, the server also gets the runtime's flags that the model overrides.
    """
    if selected.choice is None or selected.effects is None:
        return _build_custom_pod(selected.written, service, reader)
    merger = ContainerMerger(reader, replaces_arguments)
    return _build_runtime_pod(selected.written, selected.choice, selected.effects, service, merger)


def build_worker_pod(runtime_workers: Raw, workers: Raw, merger: ContainerMerger) -> ComponentPod:
    """Merge the workerSpec of a service into that of its runtime."""
    base = pods.find_container(runtime_workers.get("containers") or (), WORKER) or {}
    overrides: Raw = next(iter(workers.get("containers") or ()), {})
    return ComponentPod(
        ({**merger.merge(base, overrides), "name": WORKER},),
        _merge_pod_fields(runtime_workers, workers),
        runtime_workers.get("labels") or {},
        runtime_workers.get("annotations") or {},
    )


def _build_custom_pod(predictor: Raw, service: InferenceService, reader: Reader) -> ComponentPod:
    containers = _arrange_containers(tuple(predictor.get("containers") or ()), reader)
    named = (pods.set_env_var(item, ISVC_NAME, service.name) for item in containers)
    return ComponentPod(tuple(named), pods.extract_pod_fields(predictor))


def _arrange_containers(containers: tuple[Raw, ...], reader: Reader) -> tuple[Raw, ...]:
    """Identify kserve-container. KServe overwrites the first container with it."""
    if not containers:
        raise ComponentError("the predictor has no implementation; set model or containers")
    main = pods.find_container(containers, MAIN)
    if main is None and len(containers) == 1:
        return ({**containers[0], "name": MAIN},)
    if main is None:
        text = f"one of the predictor's containers must be named {MAIN}"
        is_reported = reader.is_enabled(Switch.REQUIRE_KSERVE_CONTAINER)
        raise ComponentError(text) if is_reported else KServePanicError(text)
    if main is containers[0] or reader.is_enabled(Switch.KEEP_CONTAINER_ORDER):
        return containers
    return (main, *containers[1:])


def _build_runtime_pod(
    predictor: Raw,
    choice: runtime_selection.RuntimeChoice,
    effects: server_types.ServerDefaults,
    service: InferenceService,
    merger: ContainerMerger,
) -> ComponentPod:
    runtime, reader = choice.serves, merger.reader
    runtime_containers = tuple(runtime.spec.get("containers") or ())
    if not runtime_containers:
        raise build_invalid_predictor_error(
            "no container configuration found in selected serving runtime"
        )
    base = pods.find_container(runtime_containers, MAIN)
    if base is None:
        raise build_invalid_predictor_error(f"failed to find {MAIN} in ServingRuntime containers")
    renderer = _PlaceholderRenderer(service, runtime, effects.labels, reader)
    merged = merger.merge(base, omit_keys(effects.model, *NON_CONTAINER_FIELDS))
    main = _resolve_image(renderer.render(merged), effects.model, choice, reader)
    user_containers = tuple(predictor.get("containers") or ())
    others = (*runtime_containers, *user_containers)
    containers = (
        main,
        *_merge_collocated_transformer(runtime_containers, user_containers, merger, renderer),
        *(sidecar for sidecar in others if sidecar.get("name") not in (MAIN, COLLOCATED)),
    )
    named = (pods.set_env_var(item, ISVC_NAME, service.name) for item in containers)
    return ComponentPod(
        tuple(named),
        _merge_pod_fields(runtime.spec, predictor),
        runtime.spec.get("labels") or {},
        runtime.spec.get("annotations") or {},
        server_types.get_server_type(choice.named),
    )


class ContainerMerger(Value, frozen=True):
    """Merge a service's containers into those of its runtime."""

    reader: Reader
    replaces_arguments: bool

    def merge(self, base: Raw, overrides: Raw) -> Raw:
        """Return the runtime's container `base` with the service's fields."""
        if self.reader.is_enabled(Switch.REPLACE_PROBE_HANDLER):
            base = strategic_merge.drop_replaced_probe_handlers(base, overrides)
        return strategic_merge.merge_container(
            base, overrides, replaces_flags=self.replaces_arguments
        )


def _resolve_image(
    container: Raw, model: Raw, choice: runtime_selection.RuntimeChoice, reader: Reader
) -> Raw:
    return images.resolve_image(
        container,
        version=str(model.get("runtimeVersion") or ""),
        server_type=server_types.get_server_type(choice.named),
        user_image=bool(model.get("image")) and reader.is_enabled(Switch.KEEP_CUSTOM_IMAGE),
    )


def _merge_collocated_transformer(
    runtime_containers: tuple[Raw, ...],
    user_containers: tuple[Raw, ...],
    merger: ContainerMerger,
    renderer: _PlaceholderRenderer,
) -> tuple[Raw, ...]:
    base = pods.find_container(runtime_containers, COLLOCATED)
    patch = pods.find_container(user_containers, COLLOCATED)
    if base is None and patch is None:
        return ()
    return (renderer.render(merger.merge(base or {}, patch or {})),)


def _merge_pod_fields(runtime: Raw, predictor: Raw) -> Mapping[str, Any]:
    base = {key: runtime[key] for key in pods.RUNTIME_POD_FIELDS if runtime.get(key)}
    overrides = pods.extract_pod_fields(predictor)
    return strategic_merge.merge_fields(base, overrides) if base else overrides


class _PlaceholderRenderer(Value, frozen=True):
    """Render placeholders from the service's metadata and the server type's labels."""

    service: InferenceService
    runtime: runtime_selection.ServingRuntime
    labels: Mapping[str, str]
    reader: Reader

    def render(self, container: Raw) -> Raw:
        service = self.service
        values: placeholders.Values = {
            "Name": service.name,
            "Namespace": service.namespace,
            "Labels": {**service.labels, **self.labels},
            "Annotations": service.annotations,
        }
        try:
            return placeholders.render(
                container,
                values,
                per_string=self.reader.is_enabled(Switch.EXPAND_PLACEHOLDER_STRINGS),
                budget=self.reader.budget,
            )
        except ValueError as error:
            text = (
                f"failed to replace placeholders in serving runtime {self.runtime.ref.name} "
                f"Container {container.get('name')}"
            )
            if isinstance(error, BudgetExceededError):
                cause = placeholders.find_limit_violation(service.raw) or error
                raise build_invalid_predictor_error(f"{text}: {cause}") from None
            raise build_invalid_predictor_error(f"{text}: {error}", message=text) from None
