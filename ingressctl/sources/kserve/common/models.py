"""Read model properties from a predictor spec."""

from __future__ import annotations

from collections.abc import Mapping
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
