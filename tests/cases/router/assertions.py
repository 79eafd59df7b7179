"""Check the router's response and upstream calls against a graph-router case."""

import gzip
import json
import re
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from tests.cases.router.case_client import TimedResponse
from tests.cases.router.http_reader import MessageHead
from tests.cases.router.stubs import RecordedCall, Services

RESPONSE_KEYS = frozenset("status noResponse minSeconds maxSeconds".split())
MESSAGE_KEYS = frozenset("headers headersAbsent body bodySubset match text length gzipped".split())
CALL_KEYS = frozenset("settleSeconds calls order parallel".split())
KEYS = RESPONSE_KEYS | MESSAGE_KEYS | CALL_KEYS | {"distribution"}


def evaluate(expect: dict[str, Any], response: TimedResponse, services: Services) -> list[str]:
    """Return a message for each unmet expectation."""
    unknown = set(expect) - KEYS
    assert not unknown, f"expect: unknown keys {sorted(unknown)}"
    return [*_check_response(expect, response), *_check_calls(expect, services)]


def _check_response(expect: dict[str, Any], response: TimedResponse) -> Iterator[str]:
    head = response.head
    if expect.get("noResponse"):
        if head is not None:
            yield f"unexpected response: {head.line}"
        return
    if head is None:
        yield "the connection closed without a response"
        return
    if "status" in expect and head.status != expect["status"]:
        yield f"status {head.status}, not {expect['status']}: {response.body[:300]!r}"
    yield from check_message("answer", expect, head, response.body)
    if response.seconds < expect.get("minSeconds", 0):
        yield f"responded too early, after {response.seconds:.2f} s"
    if response.seconds > expect.get("maxSeconds", 1e9):
        yield f"responded too late, after {response.seconds:.2f} s"


def check_message(
    label: str, expect: dict[str, Any], head: MessageHead, body: bytes
) -> Iterator[str]:
    """Check the headers and body of a response or an upstream call."""
    for name, value in (expect.get("headers") or {}).items():
        expected = value if isinstance(value, list) else [value]
        if head.all(name) != expected:
            yield f"{label}: {name} is {head.all(name)}, not {expected}"
    for name in expect.get("headersAbsent") or ():
        if head.all(name):
            yield f"{label}: unexpected header {name}: {head.all(name)}"
    if "text" in expect and body != str(expect["text"]).encode():
        yield f"{label}: body {body[:300]!r}, not {expect['text']!r}"
    if "length" in expect and len(body) != expect["length"]:
        yield f"{label}: a body of {len(body)} bytes, not {expect['length']}"
    yield from _check_json(label, expect, body)


def _check_json(label: str, expect: dict[str, Any], body: bytes) -> Iterator[str]:
    if not {"body", "bodySubset", "match", "gzipped"} & set(expect):
        return
    try:
        actual = json.loads(gzip.decompress(body) if "gzipped" in expect else body)
    except (ValueError, OSError) as error:
        yield f"{label}: body {body[:300]!r} cannot be read: {error}"
        return
    for key in ("body", "gzipped"):
        if key in expect and actual != expect[key]:
            yield f"{label}: body {actual}, not {expect[key]}"
    for name, value in (expect.get("bodySubset") or {}).items():
        if actual.get(name) != value:
            yield f"{label}: {name} is {actual.get(name)!r}, not {value!r}"
    for name, pattern in (expect.get("match") or {}).items():
        if not re.search(pattern, str(actual.get(name))):
            yield f"{label}: {name} is {actual.get(name)!r}, which {pattern!r} does not match"


def _check_calls(expect: dict[str, Any], services: Services) -> Iterator[str]:
    for name, expected in (expect.get("calls") or {}).items():
        calls = services.of(name)
        if len(calls) != len(expected):
            yield f"{name} was called {len(calls)} times, not {len(expected)}"
            continue
        for call, item in zip(calls, expected, strict=True):
            yield from _check_call(call, item)
    order = [call.service for call in services.calls]
    if "order" in expect and order != expect["order"]:
        yield f"calls came in the order {order}, not {expect['order']}"
    if "parallel" in expect:
        yield from _check_concurrent([services.of(name)[0] for name in expect["parallel"]])


def _check_call(call: RecordedCall, expected: dict[str, Any]) -> Iterator[str]:
    unknown = set(expected) - MESSAGE_KEYS - {"method", "path"}
    assert not unknown, f"call: unknown keys {sorted(unknown)}"
    for key, actual in (("method", call.head.method), ("path", call.head.path)):
        if key in expected and actual != expected[key]:
            yield f"{call.service}: {key} {actual!r}, not {expected[key]!r}"
    yield from check_message(call.service, expected, call.head, call.body)


def _check_concurrent(calls: list[RecordedCall]) -> Iterator[str]:
    for item, other in pairwise(sorted(calls, key=lambda call: call.began)):
        if item.ended is None or other.began >= item.ended:
            yield f"{other.service} was called after {item.service} had responded"


def check_distribution(expect: dict[str, Any], services: Services) -> list[str]:
    """Check the percentage of calls that each service received."""
    total = len(services.calls)
    actual = {name: 100 * len(services.of(name)) / total for name in expect["services"]}
    return [
        f"{name} got {actual[name]:.1f} percent, not {expected}"
        for name, expected in expect["services"].items()
        if abs(actual[name] - expected) > expect.get("tolerance", 0)
    ]
