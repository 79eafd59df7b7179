"""The activator of `up --run`, which also makes the scaling decisions."""

import asyncio
import contextlib
import itertools
import time
from http import HTTPStatus
from pathlib import Path

from ingressctl.core.results.scaling import ScalingSpec
from ingressctl.dataplane.activator.ext_proc import Request
from ingressctl.dataplane.activator.grpc_server import Call, GrpcServer
from ingressctl.dataplane.activator.revision import ActiveRevision
from ingressctl.extensions.autoscaling import interface
from ingressctl.extensions.autoscaling.decision import TICK_SECONDS
from ingressctl.extensions.serving.activator import header_protocol


class ActivatorServer:
    """Implements `interface.Activator`."""

    def __init__(self) -> None:
        self._revisions: dict[str, ActiveRevision] = {}
        self._processor = GrpcServer(self._handle)
        self._ticker: asyncio.Task[None] | None = None

    async def start(self, socket_path: Path) -> None:
        """Accept Envoy's connections and start scaling."""
        await self._processor.start(socket_path)
        self._ticker = asyncio.create_task(self._tick())

    def add_revision(
        self, name: str, spec: ScalingSpec, on_scale: interface.ScaleHandler
    ) -> interface.Revision:
        """Serve a revision that has no replicas."""
        revision = self._revisions[name] = ActiveRevision(name, spec, on_scale)
        return revision

    async def stop(self) -> None:
        """End all requests and stop scaling."""
        if self._ticker is None:
            return
        self._ticker.cancel()
        await self._processor.stop()
        with contextlib.suppress(asyncio.CancelledError):
            await self._ticker

    async def _tick(self) -> None:
        for second in itertools.count(1):
            await asyncio.sleep(1 - time.monotonic() % 1)
            now = time.monotonic()
            for revision in self._revisions.values():
                revision.sample(now)
                if second % TICK_SECONDS == 0:
                    revision.decide(now)

    async def _handle(self, call: Call) -> None:
        request = await Request.receive(call)
        name = call.metadata.get(interface.REVISION_METADATA, "")
        if reply := header_protocol.answer_probe(request.headers, ""):
            request.respond(*reply)
        elif name in self._revisions:
            await self._revisions[name].serve(request)
        else:
            request.respond(HTTPStatus.SERVICE_UNAVAILABLE, f"{name}: unknown revision")
