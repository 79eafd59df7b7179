"""Derive an InferenceService's inference path from its protocol."""

from collections.abc import Mapping

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import (
    FieldTypeError,
    InferenceService,
    format_inference_paths,
)
from ingressctl.api.model_host import PATH_PREFIX
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import SimulationView
from ingressctl.sources.kserve.common import models
from ingressctl.sources.kserve.inferenceservice import model_host

OPENAI_APIS = ("chat/completions", "completions", "embeddings", "rerank", "responses", "score")
GRPC_METHODS: Mapping[str, str] = {
    "grpc-v1": "tensorflow.serving.PredictionService/Predict",
    "grpc-v2": "inference.GRPCInferenceService/ModelInfer",
}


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
        reader = Reader(simulation.snapshot, Settings(), providers={})
        return list_api_paths(service.raw, "predictor", reader)["chat/completions"]
    paths = format_inference_paths(models.resolve_name(service.raw))
    return paths.get(protocol, paths["v1"])


def list_api_paths(obj: Raw, component: str, reader: Reader) -> dict[str, str]:
    """Return a component's path for V1, V2 and each of `OPENAI_APIS`, and at "/" their prefix."""
    name = models.resolve_name(obj)
    verb = "explain" if component == "explainer" else "predict"
    prefix = annotations_of(obj).get(PATH_PREFIX, model_host.find_prefix(obj, reader)).rstrip("/")
    return {
        **format_inference_paths(name, verb),
        **{api: f"{prefix}/v1/{api}" for api in OPENAI_APIS},
        "/": prefix,
    }


def _detect_protocol(service: InferenceService, simulation: SimulationView) -> str:
    model = service.spec.predictor.model or {}
    if not model:
        return models.get_custom_protocol(service.raw["spec"]["predictor"])
    declared = str(model.get("protocolVersion") or "")
    kind = str((model.get("modelFormat") or {}).get("name") or "").lower()
    # vLLM's server has only the OpenAI API, although the webhook sets its protocol to v2.
    is_vllm = kind == "vllm" or model.get("runtime") == "kserve-vllmserver"
    if is_vllm or (kind == "huggingface" and not declared):
        return "openai"
    if declared:
        return declared
    runtime = inferenceservices.get_runtime_spec(service.raw, model, simulation.snapshot.get)
    supported = tuple(runtime.get("protocolVersions") or ())
    return "v2" if supported and "v1" not in supported and "v2" in supported else "v1"
