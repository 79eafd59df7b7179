"""Fixtures of the simulator's tests."""

import pytest

from tests.simulator import failures, installations
from tests.simulator.cluster import Cluster


@pytest.fixture
def cluster():
    with Cluster(installations.ISTIO) as cluster:
        yield cluster


@pytest.fixture
def team(setup):
    with failures.start(setup) as team:
        yield team
