"""A Service whose first revision receives all traffic."""

import pytest

from tests.unit.sources.revision_history.cluster import Cluster


@pytest.fixture
def cluster():
    cluster = Cluster()
    cluster.deploy("app:1")
    return cluster
