"""The gates that a step checks, and how long it waits for a hanging request."""

from datetime import timedelta

import pytest

from ingressctl.sources.kserve.inferenceservice.rollout import gate_metrics
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.standard_objects import (
    AVAILABLE,
    CANARY,
    STABLE,
    build_scope,
    build_service,
    build_state,
)

ERRORS = "{metric: error-rate, max: 0.01, window: 5m}"
QUERY = "{name: queue, query: up, max: 5}"


def add_series(gates, weight=10):
    deployments = [builders.owned("Deployment", name, AVAILABLE) for name in (STABLE, CANARY)]
    obj = build_service()
    obj["spec"]["predictor"]["timeout"] = 90
    scope = build_scope(obj, *deployments, provider="envoy")
    outcome = builders.reconcile(obj, *deployments, chosen=scope.reader.settings)
    state = build_state(scope, f"gates: [{gates}]", weight=weight)
    return gate_metrics.add_series(scope, state, outcome, "")


@pytest.mark.parametrize(
    ("gates", "weight", "limits"),
    [
        (ERRORS, 10, [("error-rate", 0.01), ("client-error-rate", 0.5)]),
        (
            ERRORS + ", {metric: client-error-rate, max: 1}",
            10,
            [("error-rate", 0.01), ("client-error-rate", 1)],
        ),
        ("{metric: latency, max: 2s}", 10, [("p99 latency", 2)]),
        (QUERY, 10, [("queue", 5)]),
        (f"{ERRORS}, {QUERY}", 0, [("queue", 5)]),
    ],
)
def test_the_plan_and_the_weight_select_the_gates(gates, weight, limits):
    assert [(gate.title, gate.max) for gate in add_series(gates, weight).plan.gates] == limits


def test_the_added_gate_has_the_window_of_the_error_rate():
    assert [gate.window for gate in add_series(ERRORS).plan.gates] == [timedelta(minutes=5)] * 2


def test_the_gates_get_both_versions_series_and_the_timeout_of_the_route():
    state = add_series(ERRORS)
    assert CANARY in state.series[0].requests
    assert STABLE in state.stable_series[0].requests
    assert (state.request_timeout, state.wait) == (90, None)


@pytest.mark.parametrize(
    ("obstacle", "changes", "weight"),
    [
        ("", {}, 10),
        ("no series", {}, 0),
        ("no series", {"shortcut": "Accepted"}, 10),
        ("no series", {"phase": "Succeeded"}, 10),
    ],
)
def test_missing_metrics_hold_only_a_model_that_is_still_checked(obstacle, changes, weight):
    state = build_state(build_scope(build_service()), f"gates: [{ERRORS}]", **changes)
    progress = gate_metrics.hold(state.plan, state.progress, obstacle)
    assert (progress.weight, progress.held) == (weight, weight == 0)
