"""Fixtures for a seeded API server and its kubeconfig."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from tests.apiserver import builders
from tests.apiserver.server import ApiServer
from tests.simulator.clock import select_loop_factories


def pytest_asyncio_loop_factories(item):
    return select_loop_factories(item)


@pytest_asyncio.fixture
async def server() -> AsyncIterator[ApiServer]:
    async with ApiServer() as running:
        builders.seed_cluster(running)
        yield running


@pytest.fixture
def kubeconfig(server: ApiServer, tmp_path: Path) -> Path:
    return server.kubeconfig(tmp_path / "kubeconfig")
