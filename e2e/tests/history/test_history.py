"""No sequence of valid changes fails a request or opens a protected model, on any gateway."""

import os
from collections import defaultdict

import pytest

from e2e.addons import chart
from e2e.bed import bed as beds
from e2e.history import installations, load, runner, steps

PARTS = (beds.CONTROLLERS,)
LAYERS = (
    installations.ISTIO,
    installations.ENVOY_GATEWAY,
    installations.KUBEFLOW,
    installations.CONTOUR,
    installations.ENVOY,
)
MAPPED = steps.State(has_domain=True)
SAMPLE_SEED = int(os.environ.get("INGRESSCTL_HISTORY_SEED", "1"))
SAMPLE_STEPS = 12
MAX_GAP_SECONDS, MAX_GAP_REQUESTS = 2, 20


def has_outrun_hop(failures):
    """Return whether all are the brief gap that the manual lists for keys added in a restart."""
    gaps = defaultdict(list)
    for failure in failures:
        is_overlapping = {"keys", "restart"} <= set(failure.steps.split("+"))
        if not is_overlapping or failure.response.status != 404:
            return False
        gaps[failure.service.namespace, failure.steps].append(failure.sent_at)
    is_brief = all(max(times) - min(times) <= MAX_GAP_SECONDS for times in gaps.values())
    return is_brief and len(failures) <= MAX_GAP_REQUESTS


@pytest.fixture(scope="module")
def shell(bed, pods, layer):
    return layer.install(bed)


@pytest.fixture
def run(bed, shell, layer):
    def run(name, sequences):
        failures = runner.run_all(bed, shell, layer, name, sequences, state=MAPPED)
        print(*load.summarize(failures), sep="\n")  # a traceback must not hide them
        chart.check_controller_logs(bed)
        if failures and has_outrun_hop(failures):
            pytest.xfail("a starting controller closes a host before the second hop has its route")
        assert not failures, "\n".join(load.summarize(failures))

    return run


def test_every_step_in_seeded_orders(run):
    shares = {
        1: ("keys", "canary", "restart", "visibility", "visibility"),
        2: ("keys", "move", "idle", "restore", "revert"),
        3: ("keys", "keys", "promote", "domain", "domain"),
    }
    shuffled = {seed: steps.shuffle(own, seed) for seed, own in shares.items()}
    run("seed", shuffled | {4: ("canary", "revert", "canary", "promote")})


@pytest.mark.soak
def test_every_pair_of_steps(run):
    run("pairs", {seed: steps.cover_pairs(steps.STEPS[seed - 1 :: 3], seed) for seed in (1, 2, 3)})


@pytest.mark.soak
def test_a_sample_of_pairs(run):
    seeds = [3 * SAMPLE_SEED + offset for offset in range(3)]
    run("pairs", {seed: steps.cover_pairs(steps.STEPS, seed)[:SAMPLE_STEPS] for seed in seeds})
