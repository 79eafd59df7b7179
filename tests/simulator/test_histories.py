"""Random histories of edits and faults keep every invariant. See `invariants` and `final_state`."""

import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from ingressctl.core import waits
from tests.simulator import steps
from tests.simulator.history import LENGTH, History
from tests.simulator.manifests import Desired

MIN_SEEDS = 18
KINDS = {*steps.EDITS, *steps.FAULTS, steps.REVERT} - {steps.GATEWAYS, steps.CALL_TAG}


def list_kinds(seed):
    return {step.name for step in History.draw(seed).steps}


def list_seeds():
    """Return the first seeds, and further ones until every kind of step occurs."""
    seeds, missing = [], set(KINDS)
    for seed in range(1000):
        kinds = list_kinds(seed)
        if seed < MIN_SEEDS or kinds & missing:
            seeds.append(seed)
            missing -= kinds
        elif not missing:
            return seeds
    raise AssertionError(f"no history has the steps {sorted(missing)}")


def select_quick_seeds(seeds):
    """Return a few of the seeds that together still have every kind of step."""
    selected, missing = [], set(KINDS)
    while missing:
        best = max(seeds, key=lambda seed: len(list_kinds(seed) & missing))
        selected.append(best)
        missing -= list_kinds(best)
    return sorted(selected)


SEEDS = list_seeds()
QUICK_SEEDS = select_quick_seeds(SEEDS)
SLOW_SEEDS = [seed for seed in SEEDS if seed not in QUICK_SEEDS]
SOAK_STEPS = int(os.environ.get("INGRESSCTL_HISTORY_STEPS", "20000"))
SOAK_SEED = int(os.environ.get("INGRESSCTL_HISTORY_SEED", "1"))
_SOAK_COUNT = -(-SOAK_STEPS // LENGTH)
_BATCH = 50


@pytest.mark.parametrize(
    "seed", [*QUICK_SEEDS, *(pytest.param(seed, marks=pytest.mark.slow) for seed in SLOW_SEEDS)]
)
def test_a_history_keeps_the_invariants(seed):
    History.draw(seed).check()


@pytest.mark.soak
@pytest.mark.parametrize("start", range(0, _SOAK_COUNT, _BATCH))
def test_many_histories_keep_the_invariants(start):
    first = (SOAK_SEED - 1) * _SOAK_COUNT + start
    for seed in range(first, first + _BATCH):
        History.draw(seed).check()


@pytest.mark.slow
def test_ready_waits_for_a_new_host_although_failed_writes_hid_the_components_wait():
    History.draw(213).check()


def test_ready_waits_for_the_gateway_if_a_closing_service_becomes_private():
    first = Desired("Knative", "Knative", has_tags=True)
    edits = steps.Step("keys", 311, 1.11), steps.Step("visibility", 354, 2.89)
    History("envoy_gateway", first, edits, seed=211).check()


@pytest.mark.slow
def test_a_predictor_that_never_starts_is_replaced_under_a_new_plan():
    edits = steps.Step("port", 124), steps.Step("comparison", 396, 0.37)
    History("envoy_gateway", Desired("Standard", "Knative"), edits, seed=186).check()


@pytest.mark.slow
def test_a_closing_label_is_removed_although_writes_fail_meanwhile():
    History.draw(215).check()


@pytest.mark.slow
def test_a_graph_waits_for_its_new_routers_although_a_status_write_fails():
    History.draw(100).check()


def list_writes(seed):
    history = History.draw(seed)
    return replace(history, steps=history.steps[:7]).run().api.writes


@pytest.mark.slow
def test_a_seed_gives_the_same_writes_in_any_process():
    """Each process orders its sets differently, and this history includes a restart."""
    command = (sys.executable, "-c", f"from {__name__} import *; print(list_writes(49))")
    outputs = {
        subprocess.check_output(
            command, cwd=Path(__file__).parents[2], env=os.environ | {"PYTHONHASHSEED": order}
        )
        for order in "13"
    }
    assert outputs == {f"{list_writes(49)}\n".encode()}


@pytest.mark.slow
def test_a_failure_names_its_seed_and_only_the_steps_that_matter(monkeypatch):
    monkeypatch.setattr(waits, "compute_remaining", lambda *_: 0.0)
    with pytest.raises(AssertionError, match=r"seed 0: ready: .* gets 404.*\n.*steps=\(\)"):
        History.draw(0).check()


def test_the_gateway_filters_tags_only_until_a_new_graphs_routers_have_its_edit():
    first = Desired("Knative", "Standard", has_tags=True)
    History("gateway_api", first, (steps.Step("service-url", 404, 0.02),), seed=149).check()
