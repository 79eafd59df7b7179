"""The gate fails the drawn edits that do harm, and passes the others."""

import pytest

from tests import tiers
from tests.cli.conftest import alone  # noqa: F401
from tests.simulator.gate import measurement

SEEDS = sorted(range(603985584, 603985593), key=measurement.select_setup)
"""Three for each set-up, of which the first is quick."""


@pytest.mark.parametrize("seed", tiers.sample(SEEDS, len(measurement.SETUPS)))
def test_the_verdicts_follow_from_the_requests(seed, tmp_path):
    trials = measurement.run_trials(seed, tmp_path, measurement.select_setup(seed))
    assert [str(trial) for trial in trials if trial.is_miss or trial.is_false_alarm] == []


@pytest.mark.soak
def test_a_thousand_new_edits_have_no_miss_and_few_false_alarms():
    assert measurement.main(1000)
