"""Call the admin API of the Envoy beside the activator."""

from __future__ import annotations

from pathlib import Path

import aiohttp


class EnvoyAdmin:
    """A client on Envoy's Unix socket."""

    def __init__(self, socket: Path) -> None:
        connector = aiohttp.UnixConnector(str(socket))
        self._session = aiohttp.ClientSession(connector=connector, raise_for_status=True)

    async def call(self, method: str, path: str) -> str | None:
        """Return the text of the response, or None if Envoy is not running."""
        try:
            async with self._session.request(method, f"http://envoy{path}") as response:
                return await response.text("latin-1")
        except (aiohttp.ClientError, TimeoutError):
            return None

    async def close(self) -> None:
        """Close the connection."""
        await self._session.close()
