"""An undecodable object does not hide the others."""

import orjson
import pytest

from ingressctl.cluster.client import codec
from ingressctl.core.store import serialization

PACKER = serialization.ObjectScanner("serving.kserve.io/v1beta1", "InferenceService")


def deep(levels: int) -> bytes:
    return b'{"a":' * levels + b"1" + b"}" * levels


def stored(name: str, spec: bytes) -> bytes:
    head = orjson.dumps({"name": name, "namespace": "a", "resourceVersion": "7"})
    return b'{"kind":"InferenceService","metadata":' + head + b',"spec":' + spec + b"}"


def test_a_list_with_an_object_that_is_too_deep() -> None:
    items = b",".join([stored("one", b"{}"), stored("odd", deep(3000)), stored("two", b"{}")])
    page = codec.decode_page(b'{"metadata":{"resourceVersion":"9"},"items":[' + items + b"]}")
    found = [
        serialization.deserialize(codec.decode_item(bytes(text), PACKER)) for text in page.items
    ]
    assert [item["metadata"]["name"] for item in found] == ["one", "odd", "two"]
    assert found[1]["spec"] == codec.UNREADABLE_SPEC
    assert page.metadata.resourceVersion == "9"


def test_an_event_of_an_object_that_is_too_deep() -> None:
    kind, text = codec.decode_event(b'{"type":"ADDED","object":' + stored("odd", deep(3000)) + b"}")
    assert kind == "ADDED"
    assert codec.decode_item(text, PACKER)["metadata"]["resourceVersion"] == "7"


@pytest.mark.parametrize("raw", [b"", b"{", b'{"type":"ADDED","obj', b"<html>"])
def test_half_an_answer_is_none(raw: bytes) -> None:
    with pytest.raises(ValueError):
        codec.decode_event(raw)
    with pytest.raises(ValueError):
        codec.decode_page(raw)
    with pytest.raises(ValueError):
        codec.decode_item(raw, PACKER)
