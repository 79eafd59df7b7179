"""Which responses agree, and what is reported about those that do not."""

import json
import struct

import pytest

from ingressctl.api.comparison import differences
from ingressctl.api.comparison.criteria import Criteria, parse_tolerance
from ingressctl.api.comparison.differences import Kind
from ingressctl.api.comparison.listing import Listing
from ingressctl.api.comparison.responses import Response


def respond(body):
    return body if isinstance(body, Response) else Response(200, json.dumps(body).encode())


def compare(stable, canary, *tolerances, **fields):
    criteria = Criteria(tolerances=tuple(map(parse_tolerance, tolerances)), **fields)
    return differences.compare(respond(stable), respond(canary), criteria, Listing({}))


def tensor(name, data, datatype="FP32", shape=None):
    return {"name": name, "datatype": datatype, "shape": shape or [len(data)], "data": data}


def v1(*rows, **envelope):
    return {"predictions": list(rows), **envelope}


def v2(*tensors, **envelope):
    return {"outputs": list(tensors), **envelope}


def chat(number):
    message = {"tool_calls": [{"id": number, "type": "function"}]}
    return {"id": number, "model": number, "usage": number, "choices": [{"message": message}]}


A, B = tensor("a", [1]), tensor("b", [2])


@pytest.mark.parametrize(
    ("stable", "canary", "expected"),
    [
        (v1(1, id=1), v1(1.0, id=2), {}),
        (chat(1), chat(2), {}),
        (v1({"a": 1, "old": None}), v1({"a": 1, "new": None}), {}),
        (v1({"a": None}), v1({"b": 0}), {"$.predictions[0].b": None}),
        (v1(1, None), v1(1), {"$.predictions[1]": None}),
        (v2(A, model_version="1"), v2({**A, "parameters": None}, model_version="2"), {}),
        ({"id": 1, "model": "a"}, {"id": 2, "model": "b"}, {"$.id": 1, "$.model": None}),
        (v1(1, model="a"), v1(1, model="b"), {"$.model": None}),
        (v1({"id": 1}), v1({"id": 3}), {"$.predictions[0].id": 2}),
        (v2(A, B), v2(B, A), {}),
        (v2(A, B), v2(B), {"$.outputs[0]": None}),
        (v2(A), {"outputs": [1]}, {"$.outputs[0]": None, "$.outputs[1]": None}),
        ({"a": [{"b": 1, "took": 1}], "c": 1}, {"a": [{"b": 2}], "c": 1}, {}),
        ({"a.b": None}, {}, {'$["a.b"]': None}),
        ([True, 0.3], [1, 0.4, 2], {"$[0]": None, "$[1]": 0.1, "$[2]": None}),
        ([float("nan"), 1], [float("nan")] * 2, {"$[1]": None}),
        (10**400, 0.5, {"$": None}),
        ("", "", {"$": None}),
    ],
)
def test_differences(stable, canary, expected):
    outcome = compare(stable, canary, ignored_fields=("took", "a[*].b"))
    entries = map(json.loads, outcome.entries.splitlines())
    assert {entry["path"]: entry["distance"] for entry in entries} == expected


@pytest.mark.parametrize(
    ("stable", "canary", "tolerances", "agrees"),
    [
        (v1(0.3), v1(0.4), "0.1", True),
        (v1(200.0), v1(202.0), "1%", True),
        (v1(200.0), v1(202.1), "1%", False),
        (v1(0.0, 200.0), v1(0.001, 202.0), "1% 0.001", True),
        (v1(0.3), v1(0.4), "1 0.01", False),
        (v1(0), v1(1), "1", False),
        (v1([0.5, 2]), v1([0.5, 3]), "1", True),
        (v1(10), v1(11), "predictions=1", True),
        ({"count": 10}, {"count": 11}, "1", True),
        (v1({"a": 1.0, "b": 1.0}), v1({"a": 2.0, "b": 1.0}), "a=1", True),
        (v1({"a": 1.0, "b": 1.0}), v1({"a": 1.0, "b": 2.0}), "a=1", False),
        (v1({"a": 1.0}), v1({"a": 2.0}), "5 a=0", False),
        (v2(A, B), v2(tensor("a", [2]), B), "a=1", True),
        (v2(A, B), v2(A, tensor("b", [3])), "a=1", False),
        (v2(tensor("a", [0], "INT64")), v2(tensor("a", [1], "INT64")), "1 a=1", False),
        (
            v2(tensor("a", [1, 2], shape=[1, 2])),
            v2(tensor("a", [1, 2], shape=[2, 1])),
            "a=1",
            False,
        ),
    ],
)
def test_what_a_tolerance_covers(stable, canary, tolerances, agrees):
    assert (compare(stable, canary, *tolerances.split()).kind is Kind.AGREES) == agrees


SCORES = tensor("scores", [1, 2, 3, 4, 5, 6], shape=[3, 2])


@pytest.mark.parametrize(
    ("stable", "canary", "expected"),
    [
        (v1([1, 2], [3, 4]), v1([0, 0], [3, 4]), (1, 2)),
        (v1(1, 2), v1(1, 2, 3), (2, 3)),
        (v1(1, 2), v1(1, 2, unit="cm"), (0, 2)),
        (v1(1, 2), {"result": [1, 2]}, (0, 2)),
        (v2(SCORES), v2({**SCORES, "data": [1, 2, 0, 0, 5, 6]}), (2, 3)),
        (v2(SCORES), v2({**SCORES, "shape": [2, 3]}), (0, 3)),
        (v2(SCORES, A), v2({**SCORES, "data": [1, 2, 0, 0, 5, 6]}, A), (0, 1)),
        (v2(tensor("a", [])), v2(tensor("a", [1])), (0, 1)),
        ({"data": [{"embedding": [1]}, {}]}, {"data": [{"embedding": [2]}, {}]}, (1, 2)),
        ({"a": [1, 2]}, {"a": [1, 3]}, (0, 1)),
    ],
)
def test_agreeing_rows(stable, canary, expected):
    findings = compare(stable, canary).findings
    assert (findings.agreeing_rows, findings.rows) == expected


def test_labels_and_numbers_are_summarized_apart():
    stable = v2(tensor("label", [0, 0, 7], "INT64"), tensor("score", [0.5, 0.5, 0.5]))
    canary = v2(tensor("label", [9, 9, 7], "INT64"), tensor("score", [0.5, 0.6, 0.9]))
    findings = compare(stable, canary).findings
    assert findings.label_changes == {("label", "0", "9"): 2}
    assert findings.distances.compute_percentile(50) == 0.1
    assert (findings.largest["distance"], findings.largest_measured["distance"]) == (9, 0.4)


def test_without_a_listing_no_value_is_kept():
    outcome = differences.compare(respond(v1("secret", 0.125)), respond(v1("b", 4)), Criteria())
    assert outcome.first_paths == ["$.predictions[0]", "$.predictions[1]"]
    assert "secret" not in repr(outcome)
    assert "0.125" not in repr(outcome)


def encode_binary(datatype, raw, size=None):
    output = {"name": "a", "datatype": datatype, "shape": [2]}
    head = json.dumps(v2({**output, "parameters": {"binary_data_size": size or len(raw)}})).encode()
    return Response(200, head + raw, headers={"inference-header-content-length": str(len(head))})


@pytest.mark.parametrize(
    ("datatype", "raw", "data"),
    [
        ("INT64", struct.pack("<2q", -1, 2), [-1, 2]),
        ("FP16", struct.pack("<2e", 0.5, 2), [0.5, 2]),
        ("BF16", b"\x80\x3f\x00\xc0", [1, -2]),
        ("BOOL", b"\x01\x00", [True, False]),
        ("BYTES", b"\x03\0\0\0cat\0\0\0\0", ["cat", ""]),
    ],
)
def test_a_binary_output_equals_its_json_form(datatype, raw, data):
    binary = encode_binary(datatype, raw)
    assert compare(binary, v2(tensor("a", data, datatype))).kind is Kind.AGREES
    assert compare(binary, v2(tensor("a", data[::-1], datatype))).kind is Kind.DIFFERS
    assert compare(binary, encode_binary(datatype, raw, size=99)).kind is Kind.DIFFERS


STREAM = b'data: {"choices": [{"text": "\\"error\\""}]}\r\n\r\n'


@pytest.mark.parametrize(
    ("stable", "canary", "kind"),
    [
        (Response(200, STREAM), Response(200, STREAM * 2), Kind.AGREES),
        (Response(200, STREAM), Response(200, STREAM + b'data: {"error": 1}\n'), Kind.CANARY_ERROR),
        (Response(200, STREAM), Response(200, b"event: error\ndata: x\n"), Kind.CANARY_ERROR),
        (v1(1), Response(500), Kind.CANARY_ERROR),
        (v1(1), Response(0, failure="no response"), Kind.CANARY_ERROR),
        (v1(1), Response(202), Kind.DIFFERS),
        (v1(1), Response(429), Kind.UNJUDGED),
        (v1(1), Response(200, failure="too large"), Kind.UNJUDGED),
        (Response(500), v1(1), Kind.UNJUDGED),
        (Response(400), Response(400), Kind.UNJUDGED),
    ],
)
def test_whose_error_it_is(stable, canary, kind):
    assert compare(stable, canary, is_status_only=True).kind is kind


def test_a_listing_can_be_short_while_all_differences_are_counted():
    stable, canary = respond(v1(1, 1, 1)), respond(v1(2, 2, 2))
    outcome = differences.compare(stable, canary, Criteria(), Listing({}, max_entries=2))
    assert (len(outcome.entries.splitlines()), outcome.findings.difference_count) == (2, 3)


def test_no_depth_of_nesting_hides_a_difference_or_raises():
    for depth in range(700, 1100, 20):
        stable, canary = (
            Response(200, b"[" * depth + leaf + b"]" * depth) for leaf in (b"1", b"2")
        )
        assert compare(stable, canary).kind in (Kind.DIFFERS, Kind.UNJUDGED)
