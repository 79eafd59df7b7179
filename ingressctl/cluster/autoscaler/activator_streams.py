"""Read the stats stream of every activator pod."""

import asyncio
import logging
from collections.abc import Callable, Mapping

import aiohttp
from yarl import URL

from ingressctl.cluster.client import codec
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.tasks import cancel_all
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.serving import resources
from ingressctl.extensions.serving.activator import stats_stream
from ingressctl.extensions.serving.activator.stats_stream import Report

LOG = logging.getLogger("ingressctl.autoscaler")

SILENCE_SECONDS = 5
FIRST_RETRY, MAX_RETRY = 0.05, 1.0

_TIMEOUT = aiohttp.ClientTimeout(sock_connect=2, sock_read=SILENCE_SECONDS)


class ActivatorStreams:
    """Keeps one connection per activator. `on_loss` is called when a stream has ended."""

    def __init__(
        self,
        session: aiohttp.ClientSession,
        on_report: Callable[[str, Report], None],
        on_loss: Callable[[str], None],
    ) -> None:
        self._session = session
        self._on_report = on_report
        self._on_loss = on_loss
        self._activators: Mapping[str, bool] = {}
        self._tasks: dict[str, asyncio.Task[None]] = {}
        self.connected: set[str] = set()

    @property
    def missing(self) -> int:
        """The number of activators that may have requests but do not report."""
        return sum(
            is_serving and address not in self.connected
            for address, is_serving in self._activators.items()
        )

    def update(self, activators: Mapping[str, bool]) -> None:
        """Connect to new addresses. One that is no longer listed is read until its stream ends."""
        self._activators = activators
        for address in activators.keys() - self._tasks.keys():
            self._tasks[address] = asyncio.create_task(self._watch(address))

    async def stop(self) -> None:
        """Close all streams."""
        tasks, self._tasks, self._activators = tuple(self._tasks.values()), {}, {}
        await cancel_all(tasks)

    async def _watch(self, address: str) -> None:
        backoff, is_logged = Backoff(FIRST_RETRY, MAX_RETRY), False
        while address in self._activators:
            try:
                await self._read(address)
                cause = "the stream ended"
            except (aiohttp.ClientError, OSError, ValueError) as error:
                cause = str(error) or type(error).__name__
            except Exception as error:  # without its stream, an activator would wake no revision
                LOG.exception("internal error in the autoscaler")
                cause = repr(error)
            finally:
                if address in self.connected:
                    self.connected.remove(address)
                    self._on_loss(address)
                    backoff.reset()
                    is_logged = False
            if self._activators.get(address) and not is_logged:
                is_logged = True
                keys = {"address": address, "error": cause}
                LOG.warning("cannot read the stats of an activator", extra={"keys": keys})
            await asyncio.sleep(backoff.next())
        del self._tasks[address]

    async def _read(self, address: str) -> None:
        port, path = stats_stream.PORT, stats_stream.PATH
        url = URL.build(scheme="http", host=address, port=port, path=path)
        request = self._session.get(url, timeout=_TIMEOUT, allow_redirects=False)
        async with request as response:
            response.raise_for_status()
            async for line in codec.read_lines(response.content):
                report = stats_stream.decode(line)
                self.connected.add(address)
                self._on_report(address, report)


def list_activators(snapshot: Snapshot, service: str) -> dict[str, bool]:
    """Return the address of each pod of the Service, and whether it is serving.

    A dual-stack pod is listed once, preferably with IPv4, or its load would count twice.
    """
    namespace, _, name = service.partition("/")
    labels = {"kubernetes.io/service-name": name}
    slices = snapshot.list(resources.ENDPOINT_SLICE.identity, namespace, labels)
    pods: dict[str, tuple[str, bool]] = {}
    for item in sorted(slices, key=lambda item: str(item.get("addressType"))):
        for endpoint in item.get("endpoints") or ():
            state = endpoint.get("conditions") or {}
            is_serving = state.get("serving", state.get("ready")) is not False
            for address in (endpoint.get("addresses") or ())[:1]:
                pod = (endpoint.get("targetRef") or {}).get("name") or address
                pods.setdefault(pod, (address, is_serving))
    return dict(pods.values())
