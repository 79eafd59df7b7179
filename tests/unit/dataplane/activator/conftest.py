"""Enable the `virtual_clock` marker for the activator's tests."""

from tests.simulator.clock import select_loop_factories


def pytest_asyncio_loop_factories(item):
    return select_loop_factories(item)
