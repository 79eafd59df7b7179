"""The cluster fixture, which the tests of other folders also use."""

from tests.serving.fixtures import cluster
from tests.simulator.clock import select_loop_factories

__all__ = ["cluster"]


def pytest_asyncio_loop_factories(item):
    return select_loop_factories(item)
