"""A rollout plan holds on the revisions that KServe creates."""

import pytest

from tests import tiers
from tests.simulator.kserve import rollouts


@pytest.mark.parametrize("seed", tiers.sample(range(8)))
def test_a_series_serves_only_accepted_models(seed):
    rollouts.run(seed)


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(8, 200))
def test_many_series_serve_only_accepted_models(seed):
    rollouts.run(seed)
