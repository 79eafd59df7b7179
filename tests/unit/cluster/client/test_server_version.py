"""Which API servers accept a preStop hook that sleeps."""

from unittest.mock import AsyncMock

import pytest

from ingressctl.cluster.client import server_version
from ingressctl.cluster.client.api_errors import ApiStatusError


@pytest.mark.parametrize(
    ("response", "expected"),
    [
        ({"gitVersion": "v1.29.15-eks-4096722"}, False),
        ({"gitVersion": "v1.30.0+k3s1"}, True),
        ({"gitVersion": "v0.0.0-master"}, True),
        (ApiStatusError(403, "forbidden"), True),
    ],
)
async def test_only_a_known_old_version_lacks_sleep_hooks(response, expected):
    client = AsyncMock(**{"get.side_effect": [response]})
    assert await server_version.has_sleep_hooks(client) == expected
