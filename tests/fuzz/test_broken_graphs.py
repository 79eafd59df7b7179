"""Fuzz graphs: admission never raises, and the router can load every graph that it admits.

Valid graphs are mutated at random places with random JSON. INGRESSCTL_FUZZ=N runs N examples for
each test.
"""

import copy
import json
import os
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ingressctl.api import admission
from ingressctl.api.admission import graphs
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import Ref
from ingressctl.api.schemas import kserve_fields
from ingressctl.core.compat.differences import BETTER, KSERVE, Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.sources.kserve.inferencegraph import graph_json, targets
from tests.fuzz.object_mutations import JSON, broken, paths
from tests.unit.sources.kserve.inferencegraph import builders

EXAMPLES = int(os.environ.get("INGRESSCTL_FUZZ", "400"))

WHOLE: dict[str, Any] = {
    "nodes": {
        "root": {
            "routerType": "Sequence",
            "steps": [
                {
                    "name": "a",
                    "serviceName": "iris",
                    "path": "/v1/chat/completions",
                    "timeout": "2s",
                    "retries": {"attempts": 2, "backoff": "10ms", "statuses": [503]},
                    "fallback": {"graphName": "other"},
                    "concurrency": 4,
                    "requestHeaders": ["X-Tenant"],
                    "responseHeaders": ["X-Cost"],
                    "appProtocol": "kubernetes.io/h2c",
                    "dependency": "Hard",
                },
                {"nodeName": "switch", "data": "$response", "condition": "predictions.0"},
                {"nodeName": "all", "mapPredictionsToInstances": True},
            ],
        },
        "switch": {
            "routerType": "Switch",
            "steps": [
                {"serviceUrl": "http://a/", "condition": "instances.#(kind==a)"},
                {"nodeName": "split"},
            ],
        },
        "split": {
            "routerType": "Splitter",
            "steps": [
                {"serviceUrl": "https://b:8443/x?y=z", "weight": 30},
                {"graphName": "other", "weight": 70},
            ],
        },
        "all": {"routerType": "Ensemble", "steps": [{"name": "b", "serviceName": "iris"}]},
    },
    "resources": {"limits": {"cpu": "1", "memory": "1Gi"}},
    "affinity": {},
    "timeout": 60,
    "routerTimeouts": {"serverRead": 1, "serverWrite": 2, "serverIdle": 3, "serviceClient": 4},
    "minReplicas": 1,
    "maxReplicas": 3,
    "scaleTarget": 50,
    "scaleMetric": "cpu",
    "tolerations": [{"operator": "Exists"}],
    "nodeSelector": {"a": "b"},
    "serviceAccountName": "x",
    "requestHeaders": ["Authorization"],
    "responseHeaders": ["X-Trace-.*"],
    "maxRequestBytes": 1000,
}
WORLD = Snapshot.of(
    [
        builders.config(),
        builders.service("iris"),
        builders.graph(name="other", status={"address": {"url": "http://other"}}),
    ]
)
MANY = settings(
    max_examples=EXAMPLES,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large],
    deadline=None,
)


@st.composite
def broken_graphs(draw: st.DrawFn) -> dict[str, Any]:
    obj = builders.graph()
    obj["spec"] = copy.deepcopy(WHOLE)
    for _ in range(draw(st.integers(0, 3))):
        keys = [path for path in paths(obj) if path[0] in ("spec", "metadata")]
        broken(obj, draw(st.sampled_from(keys)), draw(JSON))
    return obj


def test_the_whole_graph_is_admitted() -> None:
    """The mutations therefore start from valid graphs."""
    obj = builders.graph()
    obj["spec"] = copy.deepcopy(WHOLE)
    admitted = admission.admit(obj, operation="create", config={}, differs=BETTER.is_enabled)
    assert admitted.refusals == ()
    assert list(kserve_fields.find_unknown(obj)) == []


@pytest.mark.slow
@given(broken_graphs(), st.sampled_from((BETTER, KSERVE)))
@MANY
def test_any_graph_is_judged(obj: dict[str, Any], compat: Compat) -> None:
    """Admission and the search for unknown fields never raise, and each error has a field path."""
    peers = WORLD.list(inferencegraphs.KIND)
    for old in (None, obj):
        refused = admission.validate(
            obj,
            old=old,
            operation="create" if old is None else "update",
            config={},
            differs=compat.is_enabled,
            peers=peers,
        )
        assert all(item.path and item.message and item.remedy for item in refused)
    admission.admit(obj, operation="create", config={}, differs=compat.is_enabled, peers=peers)
    list(kserve_fields.find_unknown(obj))


@pytest.mark.slow
@given(broken_graphs())
@MANY
def test_a_router_starts_with_what_admission_accepts(obj: dict[str, Any]) -> None:
    admitted = admission.admit(obj, operation="create", config={}, differs=BETTER.is_enabled)
    if admitted.refusals or "Infinity" in json.dumps(obj):  # which no API server can say
        return
    spec = inferencegraphs.parse_spec(obj["spec"])
    reads = Reader(WORLD, Settings(), providers={})
    resolved = targets.resolve(Ref(*inferencegraphs.KIND, "team-a", "graph"), spec, reads)
    if resolved.problems:  # the controller starts no router until every target exists
        return
    text = graph_json.serialize(resolved.spec, None)
    again = inferencegraphs.parse_spec(json.loads(text))
    assert graphs.validate_for_router(again, differs=BETTER.is_enabled) == ()
    assert json.loads(graph_json.serialize(again, None)) == json.loads(text)
