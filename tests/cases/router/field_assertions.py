"""Check the router's responses and step calls against a field case."""

import json
from collections.abc import Iterator, Mapping
from itertools import pairwise
from typing import Any, NamedTuple

from tests.cases.router.field_stubs import StepCall, Stubs, encode_body
from tests.cases.router.http_reader import MessageHead

KEYS = frozenset(
    "status noStatus headers body bodyBase64 bodyContains jsonEquals jsonHas called notCalled "
    "calls share stream".split()
)
CALL_KEYS = frozenset(
    "url headers headersAbsent body bodyBase64 jsonEquals contentLengthMatchesBody".split()
)


class RecordedResponse(NamedTuple):
    """A response. If it was streamed, `chunk_times` holds each chunk's arrival time."""

    head: MessageHead
    body: bytes
    chunk_times: list[float]


def evaluate(
    expect: Mapping[str, Any], responses: list[RecordedResponse], steps: Stubs
) -> Iterator[str]:
    """Yield a message for each unmet expectation."""
    _validate_keys(expect, KEYS, "expect")
    statuses = {response.head.status for response in responses}
    if "status" in expect and statuses != {expect["status"]}:
        yield f"status {sorted(statuses)}, not {expect['status']}: {responses[0].body[:200]!r}"
    for status in statuses & set(expect.get("noStatus") or ()):
        yield f"unexpected response {status}"
    for response in responses:
        yield from _check_message("answer", expect, response.head, response.body)
        if "stream" in expect:
            yield from _check_stream(expect["stream"], response, steps)
    yield from _check_calls(expect, steps, len(responses))


def _validate_keys(spec: Mapping[str, Any], keys: frozenset[str], subject: str) -> None:
    unknown = set(spec) - keys
    if unknown:
        raise ValueError(f"{subject} has unknown keys: {sorted(unknown)}")


def _check_message(
    subject: str, expect: Mapping[str, Any], head: MessageHead, body: bytes
) -> Iterator[str]:
    for name, value in (expect.get("headers") or {}).items():
        if head.all(name) != [value]:
            yield f"{subject}: {name} is {head.all(name)}, not {value!r}"
    for name in expect.get("headersAbsent") or ():
        if head.all(name):
            yield f"{subject}: unexpected header {name}"
    if {"body", "bodyBase64"} & set(expect) and body != encode_body(expect):
        yield f"{subject}: body {body[:200]!r}, not {encode_body(expect)!r}"
    if expect.get("bodyContains", "").encode() not in body:
        yield f"{subject}: body {body[:200]!r} does not contain {expect['bodyContains']!r}"
    if "jsonEquals" in expect and json.loads(body) != json.loads(expect["jsonEquals"]):
        yield f"{subject}: body {body[:200]!r}, not {expect['jsonEquals']}"
    missing = set(expect.get("jsonHas") or ()) - set(
        json.loads(body) if "jsonHas" in expect else ()
    )
    if missing:
        yield f"{subject}: body {body[:200]!r} has no {sorted(missing)}"


def _check_stream(
    expected: Mapping[str, Any], response: RecordedResponse, steps: Stubs
) -> Iterator[str]:
    _validate_keys(expected, frozenset(("events", "firstByteSeconds", "maxGapSeconds")), "stream")
    events = response.body.count(b"data: ")
    if events != expected["events"]:
        yield f"{events} events, not {expected['events']}"
    if not response.chunk_times:
        yield "the response was not streamed"
        return
    first = response.chunk_times[0] - steps.sent[0]
    if first > expected.get("firstByteSeconds", first):
        yield f"the first byte came {first:.2f} s after the first event"
    gap = max((after - before for before, after in pairwise(response.chunk_times)), default=0.0)
    if gap > expected.get("maxGapSeconds", gap):
        yield f"a gap of {gap:.2f} s between chunks"


def _check_calls(expect: Mapping[str, Any], steps: Stubs, requests: int) -> Iterator[str]:
    labels = [call.label for call in steps.calls]
    for label in expect.get("called") or ():
        if label not in labels:
            yield f"{label} was not called"
    for label in expect.get("notCalled") or ():
        if label in labels:
            yield f"{label} was called"
    for label, (low, high) in (expect.get("share") or {}).items():
        share = labels.count(label) / requests
        if not low <= share <= high:
            yield f"{label} got {share:.4f} of the requests"
    for expected in expect.get("calls") or ():
        _validate_keys(expected, CALL_KEYS, "call")
        found = [
            list(_check_call(expected, call)) for call in steps.calls if call.url == expected["url"]
        ]
        if not found:
            yield f"{expected['url']} was not called, only {[call.url for call in steps.calls]}"
        elif all(found):
            yield from found[0]


def _check_call(expected: Mapping[str, Any], call: StepCall) -> Iterator[str]:
    yield from _check_message(call.label, expected, call.head, call.body)
    length = call.head.one("Content-Length")
    if expected.get("contentLengthMatchesBody") and length not in (None, str(len(call.body))):
        yield f"{call.label}: Content-Length {length} of a body of {len(call.body)} bytes"
