"""One odd status harms neither its object nor any other."""

import copy
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ingressctl.api.schemas import statuses

SERVICE = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
TIME = "2026-01-01T00:00:00Z"
READY = {"type": "Ready", "status": "True", "lastTransitionTime": TIME}
GOOD: dict[str, Any] = {
    "url": "http://iris.example.com",
    "address": {"url": "http://[::1]:80/x"},
    "components": {"predictor": {"url": "http://a.b", "restUrl": "", "grpcUrl": "grpc"}},
    "conditions": [READY, {"type": "Stopped", "status": "False", "reason": "x"}],
    "observedGeneration": 3,
}


def kept(status: Any, **head: str) -> Any:
    return statuses.sanitize({**SERVICE, **head, "status": status}).get("status", "gone")


def test_valid_status_is_not_copied() -> None:
    obj = {**SERVICE, "status": GOOD}
    assert statuses.sanitize(obj) is obj
    assert statuses.sanitize(SERVICE) is SERVICE


@pytest.mark.parametrize("status", ["abc", 5, ["x"]])
def test_status_of_the_wrong_type_is_removed(status: Any) -> None:
    assert kept(status) == "gone"
    assert kept(status, apiVersion="v1", kind="Service") == "gone"


@pytest.mark.parametrize(
    ("change", "left"),
    [
        ({"url": "http://[bad"}, {"url": None}),
        ({"url": 5}, {"url": None}),
        ({"address": []}, {"address": None}),
        ({"address": {"url": "http://]"}}, {"address": None}),
        ({"components": "x"}, {"components": {}}),
        (
            {"components": {"a": "x", "b": {"url": "http://[", "y": 1}}},
            {"components": {"b": {"y": 1}}},
        ),
        ({"conditions": "x"}, {"conditions": []}),
        ({"conditions": [1, None, READY, {"type": "X", "status": True}]}, {"conditions": [READY]}),
        (
            {"conditions": [{**READY, "lastTransitionTime": "yesterday", "message": ["a"]}]},
            {"conditions": [{"type": "Ready", "status": "True"}]},
        ),
        (
            {"conditions": [{**READY, "lastTransitionTime": "2026-01-01T00:00:00"}]},
            {"conditions": [{"type": "Ready", "status": "True"}]},
        ),
    ],
)
def test_only_malformed_status_fields_are_dropped(
    change: dict[str, Any], left: dict[str, Any]
) -> None:
    given = {**GOOD, **change}
    before = copy.deepcopy(given)
    wanted = {key: value for key, value in {**given, **left}.items() if value is not None}
    assert kept(given) == wanted
    assert given == before, "what a cluster holds is not changed"
    assert kept(given, apiVersion="v1", kind="Service") == given


ODD = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text("[]:/@a%\uff11") | st.just("http://[a"),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(
            st.sampled_from(
                ["type", "status", "url", "address", "lastTransitionTime", "predictor"]
            ),
            inner,
            max_size=4,
        )
    ),
    max_leaves=12,
)


@given(st.fixed_dictionaries({}, optional=dict.fromkeys(GOOD, ODD)))
def test_sanitize_is_idempotent(status: dict[str, Any]) -> None:
    once = statuses.sanitize({**SERVICE, "status": status})
    assert statuses.sanitize(once) is once
