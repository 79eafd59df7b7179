"""Derive an InferenceService's inference path from its protocol."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import FieldTypeError, InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import CLUSTER_SERVING_RUNTIME, SERVING_RUNTIME
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import SimulationView
from ingressctl.sources.kserve.common import models

OPENAI_SERVERS = ("huggingface", "vllm")
OPENAI_CHAT_PATH = "/openai/v1/chat/completions"
GRPC_METHODS: Mapping[str, str] = {
    "grpc-v1": "tensorflow.serving.PredictionService/Predict",
    "grpc-v2": "inference.GRPCInferenceService/ModelInfer",
}
RUNTIMES = (
    SERVING_RUNTIME,
    CLUSTER_SERVING_RUNTIME,
)


def get_path_and_method(obj: Raw, simulation: SimulationView) -> tuple[str, str]:
    """Return the inference path and the gRPC method, or ("", "") for a malformed service."""
    try:
        service = InferenceService(obj)
        method = GRPC_METHODS.get(_detect_protocol(service, simulation), "")
        return get_inference_path(service, simulation), method
    except FieldTypeError:
        return "", ""


def get_inference_path(service: InferenceService, simulation: SimulationView) -> str:
    """Return the inference path for the service's protocol and model name."""
    protocol = _detect_protocol(service, simulation)
    if protocol in GRPC_METHODS:
        return f"/{GRPC_METHODS[protocol]}"
    if protocol == "openai":
        return OPENAI_CHAT_PATH
    if protocol == "v2":
        return f"/v2/models/{service.name}/infer"
    return f"/v1/models/{service.name}:predict"


def _detect_protocol(service: InferenceService, simulation: SimulationView) -> str:
    model = service.spec.predictor.model or {}
    if not model:
        return models.get_custom_protocol(service.raw["spec"]["predictor"])
    declared = str(model.get("protocolVersion") or "")
    if declared:
        return declared
    kind = str((model.get("modelFormat") or {}).get("name") or "")
    if kind in OPENAI_SERVERS:
        return "openai"
    runtime = find_runtime(service, model, simulation.snapshot)
    supported = tuple((runtime.get("spec") or {}).get("protocolVersions") or ())
    return "v2" if supported and "v1" not in supported and "v2" in supported else "v1"


def find_runtime(
    service: InferenceService, model: Mapping[str, Any], snapshot: Snapshot
) -> Mapping[str, Any]:
    """Return the runtime named in the model spec or recorded in the status."""
    recorded = inferenceservices.get_recorded_runtime(service.status, service.namespace)
    name = str(model.get("runtime") or (recorded.name if recorded else ""))
    for group, kind in RUNTIMES:
        namespace = service.namespace if kind == "ServingRuntime" else ""
        found = snapshot.get(Ref(group, kind, namespace, name))
        if found is not None:
            return found
    return {}
