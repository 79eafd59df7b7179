"""Send requests continuously while the configuration changes."""

import asyncio
import contextlib
from collections.abc import AsyncIterator

import aiohttp

from tests.envoy.fleet import Replica, issue_certificates, run_envoy, wait_until


@contextlib.asynccontextmanager
async def succeeding(first: Replica, second: Replica, ports: list[int]) -> AsyncIterator[None]:
    """An Envoy that is connected to the first of two synced replicas."""
    data = issue_certificates()
    for replica in (first, second):
        replica.set_certificates(data)
        replica.proxies.complete()
    await first.serve()
    async with run_envoy(ports, data):
        yield
    await second.end()


class Client:
    """A client of the gateway. `load` sends requests continuously and counts failures."""

    def __init__(self, port: int, session: aiohttp.ClientSession) -> None:
        self._base, self._session = f"http://127.0.0.1:{port}", session
        self.asked = 0

    async def get(self, name: str, path: str = "/") -> int:
        headers = {"Host": f"{name}.example.com"}
        try:
            async with self._session.get(self._base + path, headers=headers) as answer:
                await answer.read()
                return answer.status
        except aiohttp.ClientError:
            return 0

    async def service(self, name: str) -> str:
        headers = {"Host": f"{name}.example.com"}
        async with self._session.get(self._base, headers=headers) as answer:
            found: str = (await answer.json())["service"]
            return found

    async def answers(self, name: str, status: int = 200) -> None:
        async with asyncio.timeout(20):
            while await self.get(name) != status:
                await asyncio.sleep(0.02)

    async def load(self, name: str, failed: list[int]) -> None:
        while True:
            status = await self.get(name)
            self.asked += 1
            if status != 200:
                failed.append(status)
            await asyncio.sleep(0.005)

    @contextlib.asynccontextmanager
    async def steadily(self, name: str) -> AsyncIterator[None]:
        failed: list[int] = []
        task = asyncio.create_task(self.load(name, failed))
        yield
        asked = self.asked
        await wait_until(lambda: self.asked > asked + 10)
        task.cancel()
        with contextlib.suppress(asyncio.CancelledError):
            await task
        assert not failed
