"""The route publisher does nothing without a sink."""

import asyncio

import pytest

from ingressctl.cluster.controller.route_publisher import RoutePublisher


async def test_fixed_configuration_requeues_nothing_without_an_xds_server() -> None:
    """Dependency tracking already requeues the services that read the ConfigMap."""
    reconciled: list[str] = []
    carrying = RoutePublisher(
        None, can_serve=iter([False, True, True]).__next__, hosts=lambda _: ()
    )
    carrying.expect(())
    with pytest.raises(TimeoutError):
        async with asyncio.timeout(0.3):
            await carrying.complete_when_unblocked(lambda: reconciled.append("all"), lambda: True)
    assert reconciled == []
