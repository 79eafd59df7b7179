"""Accessors for a component's implementation: a model, framework key or container.

A valid component has exactly one implementation after defaulting.
"""

from typing import Final

from ingressctl.api.kserve.inferenceservices import FRAMEWORKS
from ingressctl.api.kserve.models.inferenceservices import (
    Component,
    Explainer,
    Framework,
    InferenceService,
    Predictor,
)

KSERVE_CONTAINER: Final = "kserve-container"
TRANSFORMER_CONTAINER: Final = "transformer-container"

_PREDICTOR = (
    "Name, SKLearn, XGBoost, Tensorflow, PyTorch, Triton, ONNX, HuggingFace, PMML, LightGBM, "
    "Paddle, Model, StorageUris, StorageContainerName, WorkerSpec, PodSpec"
)
_KINDS: dict[str, tuple[str, str]] = {
    "predictor": (_PREDICTOR, "PredictorSpec"),
    "transformer": ("StorageUris, StorageContainerName, PodSpec", "TransformerSpec"),
    "explainer": ("ART, StorageUris, StorageContainerName, PodSpec", "ExplainerSpec"),
}


def format_exactly_one_error(component: str) -> str:
    """Return KServe's message for a component without exactly one implementation."""
    fields, kind = _KINDS[component]
    return f"exactly one of [{fields}] must be specified in {kind}"


def list_components(service: InferenceService) -> tuple[tuple[str, Component], ...]:
    """Return the predictor, transformer and explainer that are set, with their names."""
    spec = service.spec
    if spec.transformer is None and spec.explainer is None:
        return (("predictor", spec.predictor),)
    candidates = (
        ("predictor", spec.predictor),
        ("transformer", spec.transformer),
        ("explainer", spec.explainer),
    )
    return tuple((name, component) for name, component in candidates if component is not None)


def list_frameworks(predictor: Predictor) -> tuple[tuple[str, Framework], ...]:
    """Return the framework keys that are set, in the order in which defaulting tries them."""
    if predictor.model_fields_set.isdisjoint(FRAMEWORKS):
        return ()
    found = ((key, getattr(predictor, key)) for key in FRAMEWORKS)
    return tuple((key, framework) for key, framework in found if framework is not None)


def get_model(predictor: Predictor) -> Framework | None:
    """Return `model` or the first framework key, or None for a custom predictor."""
    if predictor.model is not None:
        return predictor.model
    return next((framework for _, framework in list_frameworks(predictor)), None)


def get_storage_uri(predictor: Predictor) -> str | None:
    """Return the model's storage URI, or None for a custom predictor."""
    model = get_model(predictor)
    return None if model is None else model.storageUri


def count(component: Component) -> int:
    """Count the component's implementations.

    Next to a model, a container counts only if it is named `kserve-container`.
    """
    containers = component.containers or []
    if isinstance(component, Predictor):
        models = len(list_frameworks(component)) + (component.model is not None)
        customs = sum(container.name == KSERVE_CONTAINER for container in containers)
        return models + customs or min(len(containers), 1)
    art = isinstance(component, Explainer) and component.art is not None
    return int(art) + bool(containers)
