"""Detection of a service mesh sidecar.

With a sidecar, https URLs are called over plain HTTP to avoid encrypting twice. HTTP 200 on the
admin port means that a sidecar is present. A refused connection is cached only briefly, because the
sidecar may start later. Other results are not cached.
"""

import asyncio

from ingressctl.dataplane.http.interfaces import Target

ADMIN_PORT = 15000
PROBE_TIMEOUT_SECONDS = 3.0
ABSENT_TTL_SECONDS = 10.0
"""Time for which a negative result is cached."""


class SidecarDetector:
    """Probes for a sidecar on demand. Concurrent callers share one probe."""

    def __init__(self, port: int = ADMIN_PORT) -> None:
        self._loop = asyncio.get_running_loop()
        self._port = port
        self._present = False
        self._absent_until = 0.0
        self._probe_task: asyncio.Task[None] | None = None

    async def is_present(self) -> bool:
        """Return whether a sidecar is running."""
        if self._present or self._loop.time() < self._absent_until:
            return self._present
        if self._probe_task is None:
            self._probe_task = self._loop.create_task(self._probe())
        await asyncio.shield(self._probe_task)
        return self._present

    async def _probe(self) -> None:
        try:
            async with asyncio.timeout(PROBE_TIMEOUT_SECONDS):
                self._present = await self._fetch_status() == b"200"
        except ConnectionRefusedError:
            self._absent_until = self._loop.time() + ABSENT_TTL_SECONDS
        except OSError:  # includes TimeoutError
            pass
        finally:
            self._probe_task = None

    async def _fetch_status(self) -> bytes:
        reader, writer = await asyncio.open_connection("127.0.0.1", self._port)
        try:
            writer.write(b"GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
            return (await reader.read(12))[9:]
        finally:
            writer.close()

    def close(self) -> None:
        """Cancel any running probe."""
        if self._probe_task is not None:
            self._probe_task.cancel()


def to_plaintext(target: Target) -> Target:
    """Return the target without TLS, on port 80 unless its URL has an explicit port."""
    has_explicit_port = target.authority.endswith(b":%d" % target.port)
    return Target(
        host=target.host,
        port=target.port if has_explicit_port else 80,
        path=target.path,
        authority=target.authority,
        tls=False,
        h2c=target.h2c,
        authorization=target.authorization,
    )
