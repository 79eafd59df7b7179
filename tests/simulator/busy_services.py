"""Steps for the rollouts of a service whose load takes several pods."""

import pytest

from tests import tiers
from tests.simulator.failures import KNATIVE_SETUPS
from tests.simulator.load import Load

SIZED_SETUPS = (*KNATIVE_SETUPS, "alone-Standard")
STEPS = [{"weight": 10, "pause": "30s"}, {"weight": 50, "pause": "90s"}, {"weight": 100}]
BY_LOAD, BY_MINIMUM = {"maxReplicas": 12}, {"minReplicas": 4}
in_each_setup = pytest.mark.parametrize("setup", SIZED_SETUPS)
in_a_sample_of_setups = pytest.mark.parametrize("setup", tiers.sample(SIZED_SETUPS))


def add_load(team, pods=4, fields=BY_LOAD, steps=STEPS):
    team.load_seconds = lambda: 25
    team.cluster.pods.default_start_seconds = 25
    team.plan, team.fields = {"steps": steps}, dict(fields)
    team.commit()
    team.cluster.settle()
    load = Load(team, pods)
    load.wait_until_scaled()
    team.cluster.run(120)  # the revision that this edit has replaced loses its pod
    return load


def pause_at(team, weight):
    team.plan["steps"] = [{"weight": weight, "pause": "10h"}]
    team.propose()
    team.run_until(lambda: team.progress.serving_since and team.shares["v2"] == weight, "no pause")


def finish(team, load, version):
    team.expect_shares({version: 100})
    team.cluster.run(240)
    assert load.count_ready(version) == load.pods
    assert load.list_leftovers() == []
