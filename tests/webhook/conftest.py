"""The controller tests' API server, and a replica that serves webhooks from it."""

import pytest_asyncio

from tests.controller.conftest import kubeconfig, server
from tests.webhook.harness import running_webhooks

__all__ = ["kubeconfig", "server"]


@pytest_asyncio.fixture
async def webhooks(kubeconfig):
    async with running_webhooks(kubeconfig) as caller:
        yield caller
