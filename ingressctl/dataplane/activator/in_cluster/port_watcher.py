"""Notice that a starting model listens, sooner than its queue-proxy does.

Knative's default readiness probe is a TCP connection, which the queue-proxy tries every 50 ms,
however often it is asked. While it holds the activator's probe, the activator therefore makes the
same test itself. If a mesh or a NetworkPolicy prevents that, or the model listens only on loopback,
the queue-proxy's response decides.
"""

import asyncio

_INTERVAL_SECONDS = 0.004
_CONNECT_SECONDS = 0.3


class PortWatcher:
    """Tries one connection per interval. Pods take turns, so many cost no more CPU than one."""

    def __init__(self) -> None:
        self._turn = asyncio.Lock()

    async def watch(self, host: str, port: int) -> bool:
        """Return True once a port that refused a connection accepts one, or False if unknown.

        Call this only while connected to the pod's queue-proxy. A mesh's proxy then runs already,
        and accepts every connection, so a refusal shows that there is none.
        """
        loop, has_refused = asyncio.get_running_loop(), False
        while True:
            async with self._turn:
                await asyncio.sleep(_INTERVAL_SECONDS)
            try:
                async with asyncio.timeout(_CONNECT_SECONDS):
                    transport, _ = await loop.create_connection(asyncio.Protocol, host, port)
            except ConnectionRefusedError:
                has_refused = True
            except OSError:
                return False
            else:
                transport.close()
                return has_refused
