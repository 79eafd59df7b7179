"""Fixtures for an in-memory API server and a client connected to it."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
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


@pytest_asyncio.fixture
async def client(kubeconfig: Path) -> AsyncIterator[RestClient]:
    async with RestClient(KubeOptions(kubeconfig=str(kubeconfig)), seconds=5.0) as opened:
        yield opened
