"""What a predictor's spec says of its model, where several kinds ask."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ingressctl.api.inferenceservices import FRAMEWORKS
from ingressctl.api.refs import MAPPINGS, Raw

SERVED_ALONE = frozenset({"huggingface"})
"""Formats whose server finds its model itself."""


def variable(raw: Raw, name: str) -> str | None:
    """A variable of a custom component's first container."""
    for container in tuple(raw.get("containers") or ())[:1]:
        for entry in container.get("env") or ():
            if entry.get("name") == name:
                return str(entry.get("value") or "")
    return None


def implementation(predictor: Raw) -> tuple[str, Mapping[str, Any] | None]:
    """`model`, or the framework key that admission has not rewritten yet."""
    for key in ("model", *FRAMEWORKS):
        if key in predictor and isinstance(predictor[key], MAPPINGS):
            return key, predictor[key]
    return "", None


COLLOCATED = "transformer-container"


def custom_protocol(predictor: Raw) -> str:
    """What containers of the user's own speak: they say so in a variable, the first to be
    called counts."""
    containers = predictor.get("containers") or ()
    collocated = [item for item in containers if item.get("name") == COLLOCATED]
    return variable({"containers": collocated or containers}, "PROTOCOL") or "v1"


def is_multi_model(raw: Raw) -> bool:
    """A predictor without any storage loads models that others give it (W23)."""
    key, model = implementation(raw)
    if model is None:
        return variable(raw, "MULTI_MODEL_SERVER") == "true"
    if raw.get("storageUris") or model.get("storageUri") is not None:
        return False
    name = (model.get("modelFormat") or {}).get("name") if key == "model" else key
    return model.get("storage") is None and name not in SERVED_ALONE
