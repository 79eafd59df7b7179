"""Serializing an object from its JSON text keeps the same fields as decoding it first."""

import copy
import json
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import orjson
import pytest
import yaml

from ingressctl.api.refs import Raw, controller_of, controller_ref
from ingressctl.core.settings import Settings
from ingressctl.core.store import serialization
from ingressctl.core.store.serialization import ObjectScanner, SerializedObject
from ingressctl.reconcile.resources import cache_filter

CLUSTER = Path(__file__).parents[3] / "takeover" / "kserve-standard-gateway-api"
KINDS = ("inferenceservices", "deployments", "services", "httproutes", "horizontalpodautoscalers")
ODD = (None, 7, 1.5, "http://[", [], ["x"], {}, {"x": 1})


@cache
def stored(plural: str) -> list[Raw]:
    """The objects as KServe's controller stored them."""
    documents = yaml.load_all((CLUSTER / f"{plural}.yaml").read_text(), yaml.CSafeLoader)
    return [obj for document in documents for obj in document.get("items", [document])]


def pack(obj: Raw, text: bytes = b"") -> SerializedObject | None:
    return ObjectScanner(obj["apiVersion"], obj["kind"]).scan(text or orjson.dumps(obj))


def check(packed: SerializedObject | None, obj: Raw) -> None:
    assert packed is not None
    assert cache_filter.FilterResult(packed.decode()) == cache_filter.filter_object(
        obj, None, Settings()
    )
    assert serialization.get_identity(packed) == serialization.get_identity(obj)
    assert packed.controller == controller_ref(obj)


@pytest.mark.parametrize("plural", KINDS)
def test_real_objects_take_the_fast_path(plural: str) -> None:
    assert stored(plural)
    for obj in stored(plural):
        check(pack(obj), obj)
        assert "fieldsV1" not in str(pack(obj).text)


def test_two_caches_share_the_text_of_an_object() -> None:
    obj = stored("services")[0]
    assert pack(obj).text is pack(obj).text


def test_similar_objects_share_their_field_sets() -> None:
    obj = stored("deployments")[0]
    owner, time = controller_of(obj)["uid"], obj["metadata"]["managedFields"][0]["time"]
    other = orjson.loads(
        json.dumps(obj).replace(owner, "other").replace(time, "2020-01-01T00:00:00Z")
    )
    first, second = pack(obj), pack(other)
    check(second, other)
    own = (new for old, new in zip(first.managers, second.managers, strict=True) if old is not new)
    assert 0 < len("".join(own)) < len("".join(second.managers)) / 10


def test_text_beyond_ascii_is_kept() -> None:
    obj = copy.deepcopy(stored("services")[0])
    obj["metadata"]["annotations"] = {"note": "模型 é"}
    check(pack(obj), obj)


@pytest.mark.parametrize("plural", KINDS)
def test_fast_path_preserves_or_declines_malformed_fields(plural: str) -> None:
    obj, verdicts = copy.deepcopy(stored(plural)[-1]), set()
    for holder, key in list(places(obj)):
        before = holder[key]
        for holder[key] in ODD:
            packed = pack(obj)
            verdicts.add(packed is None)
            if packed is not None:
                check(packed, obj)
        holder[key] = before
    assert verdicts == {True, False}


def places(value: Any, server_made: tuple[str, ...] = ("apiVersion", "kind")) -> Iterator[Any]:
    """Each field and list item that a client can write, with its parent."""
    for key in value if isinstance(value, dict) else range(len(value)):
        if key not in server_made:
            yield value, key
            if isinstance(value[key], dict | list):
                yield from places(value[key], ("managedFields",))


def test_items_of_a_list_get_the_kind_that_they_lack() -> None:
    obj = stored("services")[-1]
    item = {key: value for key, value in obj.items() if key not in ("apiVersion", "kind")}
    check(pack(obj, orjson.dumps(item)), obj)


def test_only_the_managed_fields_of_the_object_itself_are_cut_out() -> None:
    obj = copy.deepcopy(stored("services")[-1])
    meta = {key: value for key, value in obj["metadata"].items() if key != "labels"}
    obj["metadata"] = {"labels": {"managedFields": "mine"}, **meta}
    check(pack(obj), obj)


def test_indented_json_decodes_to_the_same_spec() -> None:
    obj = stored("deployments")[-1]
    assert pack(obj, json.dumps(obj, indent=1).encode()).decode()["spec"] == obj["spec"]


@pytest.mark.parametrize("levels", [300, 3000])
def test_fast_path_declines_deeply_nested_json(levels: int) -> None:
    text = b'{"metadata":{"name":"a"},"more":' + b"[" * levels + b"]" * levels + b"}"
    assert ObjectScanner("v1", "Service").scan(text) is None
