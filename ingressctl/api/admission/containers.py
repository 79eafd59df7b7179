"""Validation of containers: the serving container and forbidden environment variables."""

from collections.abc import Iterator

from ingressctl.api.admission import implementations, storage
from ingressctl.api.kserve.models.inferenceservices import (
    Component,
    Explainer,
    InferenceService,
    Predictor,
)
from ingressctl.api.kserve.models.pods import Container, Pod
from ingressctl.api.refusals import FieldError
from ingressctl.api.switches import Switch

BLOCKED_ENV_VAR = "PYTHONPATH"
"""Forbidden in every container, because it controls which code is loaded."""


def validate_transformer_storage(predictor: Predictor) -> Iterator[FieldError]:
    """Reject STORAGE_URI on a transformer that is collocated with the predictor."""
    for index, container in enumerate(predictor.containers or []):
        if container.name != implementations.TRANSFORMER_CONTAINER:
            continue
        if any(variable.name == storage.STORAGE_VARIABLE for variable in container.env or []):
            yield FieldError(
                "storage uri should not be specified in transformer container",
                f"spec.predictor.containers[{index}].env",
                "remove STORAGE_URI",
            )
        return


def validate_serving_container(predictor: Predictor, path: str) -> Iterator[FieldError]:
    """Require one of several custom containers to be the serving container.

    KServe accepts such a predictor and then panics on every reconcile.
    """
    containers = predictor.containers or []
    custom = implementations.get_model(predictor) is None
    names = [container.name for container in containers]
    if custom and len(names) > 1 and names[0] and implementations.KSERVE_CONTAINER not in names:
        yield FieldError(
            f"{path} has {len(names)} containers, none of which is named "
            f"{implementations.KSERVE_CONTAINER}, so the serving container is ambiguous",
            f"{path}.containers",
            f"name the serving container {implementations.KSERVE_CONTAINER}",
            Switch.REQUIRE_KSERVE_CONTAINER,
        )


def validate_env(service: InferenceService) -> Iterator[FieldError]:
    """Reject the blocked environment variable in any container of the service."""
    prefix = f'the InferenceService "{service.metadata.name}" is invalid: '
    for name, component in implementations.list_components(service):
        yield from validate_pod_env(component, prefix, f"spec.{name}")
        for key, model in iter_model_containers(component):
            yield from _validate_container_env(model, prefix, f"spec.{name}.{key}")
        if isinstance(component, Predictor) and component.workerSpec is not None:
            yield from validate_pod_env(component.workerSpec, prefix, f"spec.{name}.workerSpec")


def validate_pod_env(pod: Pod, prefix: str, path: str) -> Iterator[FieldError]:
    """Reject the blocked environment variable in a pod's containers and init containers."""
    for field, containers in (
        ("containers", pod.containers or []),
        ("initContainers", pod.initContainers or []),
    ):
        for index, container in enumerate(containers):
            yield from _validate_container_env(container, prefix, f"{path}.{field}[{index}]")


def iter_model_containers(component: Component) -> Iterator[tuple[str, Container]]:
    """Yield the containers under `model`, `art` or a framework key, each with its key."""
    if isinstance(component, Predictor):
        yield from implementations.list_frameworks(component)
        if component.model is not None:
            yield "model", component.model
    elif isinstance(component, Explainer) and component.art is not None:
        yield "art", component.art


def _validate_container_env(container: Container, prefix: str, path: str) -> Iterator[FieldError]:
    if container.env and any(variable.name == BLOCKED_ENV_VAR for variable in container.env):
        yield FieldError(
            f'{prefix}setting {BLOCKED_ENV_VAR} in container "{container.name or ""}" '
            "is not allowed for security reasons",
            f"{path}.env",
            f"remove {BLOCKED_ENV_VAR}",
        )
