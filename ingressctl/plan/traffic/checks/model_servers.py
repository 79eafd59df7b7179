"""Decide which inference requests the server of an InferenceService may accept."""

import re

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.refs import Raw, ref_of

_SINGLE_MODEL_FORMATS = (
    "sklearn",
    "xgboost",
    "lightgbm",
    "pmml",
    "paddle",
    "tensorflow",
    "huggingface",
)
"""The formats whose servers have one model, with the service's name."""
_KNOWN_FORMATS = (*_SINGLE_MODEL_FORMATS, "pytorch", "onnx", "triton", "tensorrt", "mlflow")
"""The formats whose inference paths are known. Any other server may have paths of its own."""

_INFERENCE_PATH = re.compile(
    # /v1/models/iris:predict and /v1/models/iris/versions/2:classify
    r"/v1/models/(?P<v1>[^/]+)(/(versions|labels)/[^/]+)?:(predict|explain|classify|regress)"
    # /v2/models/iris/infer
    r"|/v2/models/(?P<v2>[^/]+)(/versions/[^/]+)?/(infer|generate|generate_stream)"
    # /openai/v1/chat/completions and /v1/embeddings
    r"|(/openai)?/v\d/(chat/completions|completions|embeddings|rerank|responses|messages|audio/\w+)"
    # /invocations, /predictions/iris and /inference.GRPCInferenceService/ModelInfer
    r"|/invocations|/predictions/.+"
    r"|/(inference|tensorflow\.serving|org\.pytorch\.serve\.grpc\.inference)\.\w+Service/\w+"
)
_SINGLE_MODEL_RUNTIME = re.compile(r"kserve-(sklearn|xgb|lgb|pmml|paddle|huggingface|vllm)server")


def has_known_paths(model: Raw) -> bool:
    """Return whether all inference paths of a model's server are known."""
    return _get_format(model) in _KNOWN_FORMATS


def may_serve(path: str, model: Raw, name_in_body: str = "") -> bool:
    """Return whether a model's server may answer an inference request.

    OpenAI and gRPC requests name their model in the body instead of the path.
    """
    if (found := _INFERENCE_PATH.fullmatch(path)) is None:
        return False
    name = found["v1"] or found["v2"] or name_in_body
    return not name or may_have_name(name, model)


def may_have_name(name: str, model: Raw) -> bool:
    """Return whether a model's server may answer to a model name."""
    if name == ref_of(model).name or _get_format(model) not in (*_SINGLE_MODEL_FORMATS, "vllm"):
        return True
    # A runtime of the user's own may serve any name.
    fields = get_mapping(model, "spec", "predictor", "model")
    if (runtime := get_text(fields, "runtime")) and not _SINGLE_MODEL_RUNTIME.fullmatch(runtime):
        return True
    # A server without a model of its own loads others, under any name.
    if fields.keys().isdisjoint(("storageUri", "storage", "args")):
        return True
    # An argument or a variable may give the model that name.
    return name in re.split(r"[^\w./-]+", str((fields.get("args"), fields.get("env"))))


def _get_format(model: Raw) -> str:
    """Return a model's format, or "" if a transformer's container receives the requests."""
    if get_mapping(model, "spec", "transformer"):
        return ""
    predictor = get_mapping(model, "spec", "predictor")
    legacy_format = next((name for name in _KNOWN_FORMATS if name in predictor), "")
    return get_text(predictor, "model", "modelFormat", "name").lower() or legacy_format
