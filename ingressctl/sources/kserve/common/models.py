"""Read model properties from a predictor spec."""

from collections.abc import Mapping
from itertools import pairwise
from typing import Any

from ingressctl.api.kserve.inferenceservices import FRAMEWORKS
from ingressctl.api.refs import MAPPINGS, Raw

FORMATS_WITHOUT_STORAGE = frozenset({"huggingface"})
"""Model formats whose server downloads the model itself."""


def get_env_var(raw: Raw, name: str) -> str | None:
    """Return an environment variable of a custom component's first container."""
    for container in tuple(raw.get("containers") or ())[:1]:
        for entry in container.get("env") or ():
            if entry.get("name") == name:
                return str(entry.get("value") or "")
    return None


def find_model_spec(predictor: Raw) -> tuple[str, Mapping[str, Any] | None]:
    """Return the key and value of `model`, or of a framework field not yet defaulted."""
    for key in ("model", *FRAMEWORKS):
        if key in predictor and isinstance(predictor[key], MAPPINGS):
            return key, predictor[key]
    return "", None


COLLOCATED_TRANSFORMER = "transformer-container"
NAME_FLAG = "--model_name"


def get_custom_protocol(predictor: Raw) -> str:
    """Return the PROTOCOL variable of the custom container that receives requests."""
    containers = predictor.get("containers") or ()
    collocated = [item for item in containers if item.get("name") == COLLOCATED_TRANSFORMER]
    return get_env_var({"containers": collocated or containers}, "PROTOCOL") or "v1"


def is_multi_model(raw: Raw) -> bool:
    """Return whether the predictor has no storage and so loads models dynamically."""
    key, model = find_model_spec(raw)
    if model is None:
        return get_env_var(raw, "MULTI_MODEL_SERVER") == "true"
    if raw.get("storageUris") or model.get("storageUri") is not None:
        return False
    name = (model.get("modelFormat") or {}).get("name") if key == "model" else key
    return model.get("storage") is None and name not in FORMATS_WITHOUT_STORAGE


def resolve_name(obj: Raw) -> str:
    """Return the model name from the transformer, the predictor or the service name."""
    spec = obj.get("spec") or {}
    predictor = spec.get("predictor") or {}
    transformer = (spec.get("transformer") or {}).get("containers") or ()
    _, model = find_model_spec(predictor)
    container = model or next(iter(predictor.get("containers") or ()), {})
    return (
        get_name_from_args(next(iter(transformer), {}))
        or get_name_from_env(model or {})
        or get_name_from_args(container)
        or str(obj["metadata"]["name"])
    )


def get_name_from_env(model: Mapping[str, Any]) -> str:
    """Return the model name in MLServer's environment variable, or ""."""
    return get_env_var({"containers": [model]}, "MLSERVER_MODEL_NAME") or ""


def get_name_from_args(container: Mapping[str, Any]) -> str:
    """Return the value of the last `--model_name` argument.

    As in KServe, any argument with that prefix counts, and a separate value must not start with
    `--`.
    """
    found = ""
    args = [str(item) for item in container.get("args") or ()]
    for item, following in pairwise((*args, "--")):
        if not item.startswith(NAME_FLAG):
            continue
        _, separator, value = item.partition("=")
        if separator:
            found = value
        elif not following.startswith("--"):
            found = following
    return found
