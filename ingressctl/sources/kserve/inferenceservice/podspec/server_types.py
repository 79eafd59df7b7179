"""Apply the defaults of a runtime's server type to the model and its labels.

As in KServe, the labels are added to every route but not to the stored InferenceService.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.core.values import Value
from ingressctl.sources.kserve.common.default_runtimes import (
    SERVER_TYPE_ANNOTATION,
)
from ingressctl.sources.kserve.inferenceservice.podspec.runtime_selection import ServingRuntime

BY_NAME = {
    "kserve-mlserver": "mlserver",
    "kserve-torchserve": "torchserve",
    "kserve-tritonserver": "tritonserver",
    "kserve-tensorflow-serving": "tensorflow-serving",
    "kserve-huggingfaceserver": "huggingfaceserver",
    "kserve-vllmserver": "vllmserver",
}
DEFAULT_PROTOCOL = {"mlserver": "v2", "torchserve": "v1", "tritonserver": "v2"}
MODEL_CLASS = {
    "xgboost": "mlserver_xgboost.XGBoostModel",
    "lightgbm": "mlserver_lightgbm.LightGBMModel",
    "mlflow": "mlserver_mlflow.MLflowRuntime",
}
DEFAULT_MODEL_CLASS = "mlserver_sklearn.SKLearnModel"
MODEL_PATH = "/mnt/models"

Model = Mapping[str, Any]


class ServerDefaults(Value, frozen=True):
    """The defaulted model, its protocol and the labels to add to routes."""

    model: Model
    protocol: str
    labels: Mapping[str, str]


def get_server_type(runtime: ServingRuntime) -> str:
    """Return the server type from the runtime's annotation or name, or "" if unknown."""
    annotated = runtime.annotations.get(SERVER_TYPE_ANNOTATION)
    return BY_NAME.get(runtime.ref.name, "") if annotated is None else annotated


def apply_defaults(model: Model, runtime: ServingRuntime, *, service: str) -> ServerDefaults:
    """Apply the server type's defaults to `model`."""
    kind = get_server_type(runtime)
    protocol = model.get("protocolVersion")
    if protocol is None:
        protocol = DEFAULT_PROTOCOL.get(kind) or runtime.lowest_protocol
    apply = _DEFAULTERS.get(kind)
    changed = apply(model, protocol, service) if apply else model
    return ServerDefaults(changed, protocol, _build_labels(kind, _get_format_name(model), protocol))


def has_storage(model: Model) -> bool:
    """Return whether the model sets storageUri or storage."""
    return model.get("storageUri") is not None or model.get("storage") is not None


def _get_format_name(model: Model) -> str:
    return str((model.get("modelFormat") or {}).get("name") or "")


def _apply_mlserver_defaults(model: Model, protocol: str, service: str) -> Model:
    defaults = {"MLSERVER_LOAD_MODELS_AT_STARTUP": "false"}
    if has_storage(model):
        defaults = {"MLSERVER_MODEL_NAME": service, "MLSERVER_MODEL_URI": MODEL_PATH}
    env = list(model.get("env") or ())
    existing = {entry.get("name") for entry in env}
    env += [{"name": key, "value": text} for key, text in defaults.items() if key not in existing]
    return {**model, "env": env}


def _apply_torchserve_defaults(model: Model, protocol: str, service: str) -> Model:
    added = {"name": "PROTOCOL_VERSION", "value": protocol}
    return {**model, "env": [*(model.get("env") or ()), added]}


def _apply_triton_defaults(model: Model, protocol: str, service: str) -> Model:
    if has_storage(model):
        return model
    return {**model, "args": [*(model.get("args") or ()), "--model-control-mode=explicit"]}


_DEFAULTERS = {
    "mlserver": _apply_mlserver_defaults,
    "torchserve": _apply_torchserve_defaults,
    "tritonserver": _apply_triton_defaults,
}


def _build_labels(kind: str, model_format: str, protocol: str) -> Mapping[str, str]:
    if kind == "mlserver":
        return {"modelClass": MODEL_CLASS.get(model_format, DEFAULT_MODEL_CLASS)}
    if kind == "torchserve":
        envelope = "kservev2" if protocol in ("v2", "grpc-v2") else "kserve"
        return {"serviceEnvelope": envelope}
    return {}
