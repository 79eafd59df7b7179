"""A local gateway: an Envoy process together with its xDS server."""

import asyncio
import contextlib
from collections.abc import Callable, Coroutine, Mapping
from typing import Any

from ingressctl.proxy.local import bootstrap
from ingressctl.proxy.local.envoy import EnvoyError, EnvoyProcess, create_socket_directory
from ingressctl.proxy.xds.resource_store import Nack
from ingressctl.proxy.xds.server import XdsServer

START_SECONDS = 60.0
"""Envoy needs about six seconds on an idle core to load ten thousand hosts."""


class LocalGateway:
    """Serves xDS resources until stopped, and calls `on_nack` when Envoy rejects one."""

    def __init__(
        self,
        on_nack: Callable[[Nack], None],
        *,
        concurrency: int = 2,
        on_output: Callable[[bytes], None] | None = None,
    ) -> None:
        directory = create_socket_directory()
        self.server = XdsServer(on_nack)
        self.envoy = EnvoyProcess(directory, concurrency=concurrency, on_output=on_output)

    async def start(self, resources: Mapping[tuple[str, str], bytes | None]) -> None:
        """Start serving the resources. Raises EnvoyError if Envoy exits or does not ACK."""
        self.server.publish(resources)
        await self.server.start(f"unix:{bootstrap.get_xds_socket(self.envoy.directory)}")
        await self.envoy.start()
        await self._wait_for(
            self.server.wait_for_acks(), "did not accept its initial configuration"
        )

    async def publish(self, changes: Mapping[tuple[str, str], bytes | None]) -> None:
        """Publish changes and wait until Envoy has acknowledged them."""
        self.server.publish(changes)
        await self._wait_for(self.server.wait_for_acks(), "did not acknowledge a change")

    async def stop(self) -> None:
        """Stop Envoy and the xDS server."""
        await self.envoy.stop()
        await self.server.stop()

    async def _wait_for(self, progress: Coroutine[Any, Any, None], timeout_reason: str) -> None:
        exited = asyncio.create_task(self.envoy.wait())
        done = asyncio.create_task(progress)
        try:
            await asyncio.wait(
                {exited, done}, timeout=START_SECONDS, return_when=asyncio.FIRST_COMPLETED
            )
            if done.done():
                return
            reason = f"exited with code {exited.result()}" if exited.done() else timeout_reason
            log_tail = self.envoy.tail_log() or "no log output"
            raise EnvoyError(f"Envoy {reason}: {log_tail}", "run the command again")
        finally:
            for task in (exited, done):
                task.cancel()
                with contextlib.suppress(asyncio.CancelledError):
                    await task
