"""Recognize the format of a response, which determines its envelope and its rows."""

from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_text, list_items


class Format(NamedTuple):
    """The structure of a response.

    `envelope` has the fields that describe the call or the server, and not the prediction. `rows`
    is the path of the list that has an element for each input.
    """

    envelope: tuple[str, ...] = ()
    rows: str = ""

    @property
    def is_known(self) -> bool:
        """Whether a protocol defines the format. Its servers may omit a field that is null."""
        return bool(self.envelope)


_KSERVE_ENVELOPE = ("$.id", "$.model_name", "$.model_version")
_OPENAI_ENVELOPE = (
    "$.id",
    "$.request_id",
    "$.created",
    "$.created_at",
    "$.completed_at",
    "$.model",
    "$.system_fingerprint",
    "$.usage",
    "$.timings",
)

V1 = Format(_KSERVE_ENVELOPE, "$.predictions")
V2 = Format(_KSERVE_ENVELOPE)
COMPLETION = Format((*_OPENAI_ENVELOPE, "$.choices[*].message.tool_calls[*].id"), "$.choices")
MODEL_RESPONSE = Format((*_OPENAI_ENVELOPE, "$.output[*].id", "$.output[*].call_id"))
DATA_LIST = Format(_OPENAI_ENVELOPE, "$.data")
RERANK = Format(_OPENAI_ENVELOPE, "$.results")
ARRAY = Format(rows="$")
CUSTOM = Format()


def detect(body: Any) -> Format:
    """Return the format of a decoded response. In a custom one, any field may be the prediction."""
    if isinstance(body, list):
        return ARRAY
    if not isinstance(body, dict):
        return CUSTOM
    if "predictions" in body:
        return V1
    if is_tensor_list(get_list(body, "outputs")):
        return V2
    if _has_items_with(body, "choices", "message", "text"):
        return COMPLETION
    if _has_items_with(body, "data", "embedding"):
        return DATA_LIST
    if body.get("object") == "list" and get_list(body, "data"):  # vLLM's score and classify
        return DATA_LIST
    if _has_items_with(body, "results", "relevance_score"):
        return RERANK
    return MODEL_RESPONSE if body.get("object") == "response" else CUSTOM


def is_tensor_list(outputs: list[Any]) -> bool:
    """Return whether these are the outputs of a V2 response."""
    return bool(outputs) and all(get_text(tensor, "datatype") for tensor in outputs)


def count_rows(body: Any, form: Format) -> int:
    """Return the number of inputs that a response answers, or 1 if it does not show that."""
    if form is V2:
        return _find_batch_size(body["outputs"])
    rows = body if form is ARRAY else get_list(body, form.rows.removeprefix("$."))
    return len(rows) or 1


def _find_batch_size(tensors: list[Any]) -> int:
    """Return the first dimension, if all outputs share it and have data for that many rows."""
    size = next(iter(get_list(tensors[0], "shape")), None)
    if not isinstance(size, int) or size < 1:
        return 1
    for tensor in tensors:
        length = len(get_list(tensor, "data"))
        if get_list(tensor, "shape")[:1] != [size] or not length or length % size:
            return 1
    return size


def _has_items_with(body: Any, key: str, *fields: str) -> bool:
    return any(field in item for item in list_items(body, key)[:1] for field in fields)
