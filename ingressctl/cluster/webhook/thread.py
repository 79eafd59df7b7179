"""Run the admission service on its own thread and event loop.

During bulk work, one iteration of the controller's event loop runs a reconcile for every worker,
and a request would wait through several iterations. On its own thread it waits only for the GIL.
"""

import asyncio
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future

from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.webhook.service import AdmissionService

SWITCH_INTERVAL_SECONDS = 0.0002
"""A request takes the GIL about ten times. By default, each can mean a wait of 5 ms."""


class AdmissionThread:
    """Starts and stops an `AdmissionService` from the controller's event loop."""

    def __init__(self, service: AdmissionService, create_client: Callable[[], RestClient]) -> None:
        self.service = service
        self._create_client = create_client
        self._stop: Future[None] = Future()
        self._done: Future[None] = Future()

    async def run(self) -> None:
        """Serve until cancelled, then drain. Raises ListenError or ClusterAccessError."""
        sys.setswitchinterval(SWITCH_INTERVAL_SECONDS)
        loop_type = type(asyncio.get_running_loop())
        threading.Thread(target=self._run_loop, args=(loop_type,), name="admission").start()
        done = asyncio.wrap_future(self._done)
        try:
            await asyncio.shield(done)
        except asyncio.CancelledError:
            self._stop.set_result(None)
            await done
            raise

    def _run_loop(self, loop_factory: Callable[[], asyncio.AbstractEventLoop]) -> None:
        try:
            with asyncio.Runner(loop_factory=loop_factory) as runner:
                runner.run(self._serve())
        except Exception as error:
            self._done.set_exception(error)
        else:
            self._done.set_result(None)

    async def _serve(self) -> None:
        stop = asyncio.Event()
        asyncio.wrap_future(self._stop).add_done_callback(lambda _: stop.set())
        async with self._create_client() as client:
            await self.service.run(client, stop)
