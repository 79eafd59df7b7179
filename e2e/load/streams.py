"""Long-lived streams: server-sent events, a WebSocket and a bidirectional gRPC call.

Each carries a heartbeat. A stream that ends or goes silent before `close` counts as cut.
"""

import asyncio
from collections.abc import AsyncIterator, Callable

import aiohttp
import grpc.aio

HEARTBEAT_SECONDS, TIMEOUT_SECONDS = 0.5, 20.0
METHOD = "/inference.GRPCInferenceService/ModelStreamInfer"


class Streams:
    """Opens streams and records which of them were cut."""

    def __init__(self, address: str) -> None:
        self._address = address
        self._tasks: list[asyncio.Task[None]] = []
        self.opened: list[str] = []
        self.cut: list[str] = []

    async def open(self, host: str, when: str) -> None:
        """Open one stream of each type and wait for their heartbeats. Raises TimeoutError."""
        openers: tuple[Callable[[str], AsyncIterator[None]], ...] = (
            self._events,
            self._socket,
            self._call,
        )
        await asyncio.gather(
            *(self._hold(f"{opener.__name__[1:]} {when}", opener(host)) for opener in openers)
        )

    async def close(self) -> None:
        """Close all streams."""
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)

    async def _hold(self, name: str, beats: AsyncIterator[None]) -> None:
        started = asyncio.Event()
        task = asyncio.create_task(self._listen(name, beats, started))
        self._tasks.append(task)
        async with asyncio.timeout(TIMEOUT_SECONDS):
            await started.wait()

    async def _listen(self, name: str, beats: AsyncIterator[None], started: asyncio.Event) -> None:
        self.opened.append(name)
        reason = "it ended"
        try:
            while True:
                async with asyncio.timeout(TIMEOUT_SECONDS):
                    await anext(beats)
                started.set()
        except StopAsyncIteration:
            pass
        except Exception as error:
            reason = f"{type(error).__name__}: {error}"
        self.cut.append(f"{name}: {reason}")

    async def _events(self, host: str) -> AsyncIterator[None]:
        url = f"http://{self._address}/events?count=100000&every={HEARTBEAT_SECONDS}"
        async with (
            _create_session() as session,
            session.get(url, headers={"Host": host}) as response,
        ):
            response.raise_for_status()
            async for line in response.content:
                if line.startswith(b"data: "):
                    yield

    async def _socket(self, host: str) -> AsyncIterator[None]:
        url = f"http://{self._address}/socket"
        async with (
            _create_session() as session,
            session.ws_connect(url, headers={"Host": host}) as socket,
        ):
            while True:
                await socket.send_str("beat")
                if await socket.receive_str() != "beat":
                    return
                yield
                await asyncio.sleep(HEARTBEAT_SECONDS)

    async def _call(self, host: str) -> AsyncIterator[None]:
        options = [("grpc.default_authority", host), ("grpc.use_local_subchannel_pool", 1)]
        async with grpc.aio.insecure_channel(self._address, options=options) as channel:
            call = channel.stream_stream(METHOD)()
            while True:
                await call.write(b"beat")
                if await call.read() != b"beat":
                    return
                yield
                await asyncio.sleep(HEARTBEAT_SECONDS)


def _create_session() -> aiohttp.ClientSession:
    return aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(total=None))
