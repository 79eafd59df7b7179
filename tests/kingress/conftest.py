"""The cluster fixture of the KIngress controller's tests."""

from tests.kingress.cluster import cluster
from tests.simulator.clock import select_loop_factories

__all__ = ["cluster"]


def pytest_asyncio_loop_factories(item):
    return select_loop_factories(item)
