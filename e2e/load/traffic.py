"""Generate steady traffic to a service and record versions and failures.

Requests are sent at a fixed rate over keep-alive connections, without waiting for earlier
responses. They are POSTs, which clients never retry automatically.
"""

import asyncio
import json
import time
from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

import aiohttp

RATE = 200
TIMEOUT_SECONDS = 30.0
PATH = "/v1/models/m:predict"
ANY_HOST = "*"
"""A `backend_host` for routes on which the backend's Host header differs by variant."""
BODY = b'{"instances": [1]}'


class Failure(NamedTuple):
    """A request that got no response, an error, or a response from the wrong backend."""

    second: float
    host: str
    text: str


class Traffic:
    """Sends requests for `host` to the gateway at `address` between `start` and `stop`.

    `host`, `headers`, `timeout` and `versions` (those allowed to respond) may change while it runs.
    `backend_host` is the Host header that the backend must receive, if the gateway rewrites it.
    """

    def __init__(
        self,
        address: str,
        host: str,
        versions: Iterable[str],
        *,
        rate: int = RATE,
        backend_host: str = "",
        keep_alive: bool = True,
        headers: Mapping[str, str] | None = None,
    ) -> None:
        self.host = host
        self.versions = frozenset(versions)
        self.headers = dict(headers or {})
        self.timeout = TIMEOUT_SECONDS
        self.sent = 0
        self.failures: list[Failure] = []
        self._version_by_request: dict[int, str] = {}
        """The version that answered each request, by its number."""
        self._address = address
        self._rate = rate
        self._backend_host = backend_host
        self._keep_alive = keep_alive
        self._began = time.monotonic()
        self._ended: set[int] = set()
        self._in_flight: set[asyncio.Task[None]] = set()

    async def start(self) -> None:
        """Start sending requests."""
        self._session = aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(limit=0, force_close=not self._keep_alive),
        )
        self._sending = asyncio.create_task(self._send())

    async def stop(self) -> None:
        """Stop sending and wait for the requests in flight."""
        self._sending.cancel()
        await asyncio.gather(self._sending, *self._in_flight, return_exceptions=True)
        await self._session.close()

    @property
    def answered(self) -> int:
        """The number of successful requests."""
        return len(self._version_by_request)

    def list_next(self, count: int) -> range:
        """Return the numbers of the requests that will be sent next."""
        return range(self.sent + 1, self.sent + 1 + count)

    def have_ended(self, numbers: range) -> bool:
        """Return whether each of these requests has succeeded or failed."""
        return all(number in self._ended for number in numbers)

    def count_versions(self, numbers: range) -> Counter[str]:
        """Count the versions that answered these requests. A failed request counts as ""."""
        return Counter(self._version_by_request.get(number, "") for number in numbers)

    async def _send(self) -> None:
        due = time.monotonic()
        while True:
            task = asyncio.create_task(self._send_one(self.host, self.versions))
            self._in_flight.add(task)
            task.add_done_callback(self._in_flight.discard)
            due += 1 / self._rate
            await asyncio.sleep(max(0.0, due - time.monotonic()))

    async def _send_one(self, host: str, versions: frozenset[str]) -> None:
        self.sent += 1
        number, began = self.sent, time.monotonic() - self._began
        try:
            status, text = await self._post(host)
            problem = _check_response(
                status, text, self._backend_host or host, versions | self.versions
            )
        except (aiohttp.ClientError, TimeoutError) as error:
            problem = f"{type(error).__name__}: {error}"
        if problem:
            self.failures.append(Failure(round(began, 2), host, problem))
        else:
            self._version_by_request[number] = str(json.loads(text)["version"])
        self._ended.add(number)

    async def _post(self, host: str) -> tuple[int, str]:
        url = f"http://{self._address}{PATH}"
        async with self._session.post(
            url,
            data=BODY,
            headers={"Host": host, **self.headers},
            timeout=aiohttp.ClientTimeout(self.timeout),
        ) as response:
            return response.status, await response.text()


def _check_response(status: int, text: str, host: str, versions: frozenset[str]) -> str:
    """Return the problem with a response, or "" if it is correct."""
    if status != 200:
        return f"{status} {text}"
    echoed: dict[str, Any] = json.loads(text)
    is_other_host = host not in (ANY_HOST, echoed["host"])
    if is_other_host or echoed["path"] != PATH or echoed["body"] != BODY.decode():
        return f"the backend echoed a different request: {text}"
    if echoed["version"] not in versions:
        return f"{echoed['version']} of {echoed['pod']} answered instead of {sorted(versions)}"
    return ""
