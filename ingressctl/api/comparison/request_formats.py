"""Recognize the API of a request, which determines its path, and V2's binary tensors."""

import json
from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items

_OPENAI_APIS = {
    "messages": "chat/completions",
    "prompt": "completions",
    "text_1": "score",
    "queries": "score",
    "documents": "rerank",
    "input": "embeddings",
}
"""The field that identifies each kind of OpenAI request. The first one present decides."""

_GENERATION_FIELDS = frozenset(
    "instructions max_output_tokens previous_response_id reasoning store stream temperature text "
    "tools top_p".split()
)
"""The Responses API has `input` too, and these fields that embeddings lack."""


def detect_api(body: Mapping[str, Any], url: str) -> str:
    """Return the API of a body, or of its URL in a batch file. It is "" if unknown."""
    if url:
        known = (*_OPENAI_APIS.values(), "responses")
        return next((api for api in known if url.endswith(f"/{api}")), "")
    if "inputs" in body:  # V1 also accepts this field, but without typed tensors
        is_typed = any("datatype" in tensor for tensor in list_items(body, "inputs"))
        return "v2" if is_typed else "v1"
    if "instances" in body:
        return "v1"
    if "model" not in body and "messages" not in body:  # a custom server may also take a prompt
        return ""
    api = next((api for field, api in _OPENAI_APIS.items() if field in body), "")
    return "responses" if api == "embeddings" and _asks_for_generation(body) else api


def _asks_for_generation(body: Mapping[str, Any]) -> bool:
    has_messages = any("role" in item for item in list_items(body, "input"))
    return has_messages or not _GENERATION_FIELDS.isdisjoint(body)


def decode(content: bytes) -> tuple[Any, int]:
    """Return a body's JSON, and its length if binary tensors follow, or else 0.

    The client sent that length in a header, which the logger omits. Raises ValueError.
    """
    # The tensors are no UTF-8. Latin-1 decodes any byte, and keeps the structure of the JSON.
    header, _ = json.JSONDecoder().raw_decode(content.lstrip().decode("latin-1"))
    parameters = (get_mapping(tensor, "parameters") for tensor in list_items(header, "inputs"))
    sizes = [item["binary_data_size"] for item in parameters if "binary_data_size" in item]
    if not all(isinstance(size, int) and size >= 0 for size in sizes):
        raise ValueError("a tensor's size is invalid")
    length = max(len(content) - sum(sizes), 0)
    return json.loads(content[:length].decode()), length if sizes else 0
