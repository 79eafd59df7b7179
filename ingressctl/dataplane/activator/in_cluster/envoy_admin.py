"""Call the admin API of the Envoy beside the activator."""

import re
from collections import Counter
from pathlib import Path
from urllib.parse import quote

import aiohttp

_OPEN_REQUESTS = re.compile(r"^[^:]+::(.+)::rq_(?:pending_)?active::(\d+)$", re.MULTILINE)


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
        except aiohttp.ClientError, TimeoutError:
            return None

    async def count_open_requests(self, cluster: str) -> Counter[str]:
        """Return a cluster's requests by endpoint, including those that are still connecting."""
        text = await self.call("GET", f"/clusters?filter={quote(f'^{re.escape(cluster)}$')}")
        counts: Counter[str] = Counter()
        for endpoint, count in _OPEN_REQUESTS.findall(text or ""):
            counts[endpoint] += int(count)
        return counts

    async def close(self) -> None:
        """Close the connection."""
        await self._session.close()
