"""A fixture that runs a real Envoy."""

from collections.abc import AsyncIterator

import pytest

from tests.envoy.rig import Rig


@pytest.fixture
async def rig() -> AsyncIterator[Rig]:
    """An Envoy, its ADS server and stubs, with no routes yet."""
    async with Rig() as running:
        yield running
