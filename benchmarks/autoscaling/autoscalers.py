"""Run each autoscaler as a process, with a stand-in for its activator."""

import asyncio
import contextlib
import socket
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import NamedTuple

import aiohttp
from aiohttp import web

from benchmarks.autoscaling import pods, revisions
from e2e import controllers
from e2e.addons import knative
from e2e.bed import go_build, helm, programs
from e2e.bed.bed import Bed
from e2e.bed.processes import Process
from e2e.controllers import Controller
from ingressctl.extensions.serving.activator import stats_stream
from ingressctl.extensions.serving.activator.stats_stream import Report, Stat

KNATIVE_PROGRAM = next(program for program in programs.KNATIVE if program.name == "autoscaler")

_FLAGS = ("--knative-serving", f"--activator-service={revisions.ACTIVATOR_SERVICE}")
_KNATIVE_STATS = ("127.0.0.1", 8080)


class Autoscaler(NamedTuple):
    """A running autoscaler. `report` sends the requests that an activator holds for a revision."""

    pid: int
    report: Callable[[str, int], Awaitable[None]]
    controller: Controller | None = None


@contextlib.asynccontextmanager
async def run_ingressctl(bed: Bed) -> AsyncIterator[Autoscaler]:
    """Run the whole controller."""
    reports: asyncio.Queue[Report] = asyncio.Queue()

    async def stream(request: web.Request) -> web.StreamResponse:
        response = web.StreamResponse()
        await response.prepare(request)
        with contextlib.suppress(ConnectionError):
            while True:
                try:
                    report = await asyncio.wait_for(reports.get(), stats_stream.PERIOD_SECONDS)
                except TimeoutError:
                    report = Report("period", seconds=stats_stream.PERIOD_SECONDS)
                await response.write(stats_stream.encode(report))
        return response

    async def send(name: str, held: int) -> None:
        await reports.put(Report("arrival", (Stat(revisions.NAMESPACE, name, held, held, held),)))

    app = web.Application()
    app.router.add_get(stats_stream.PATH, stream)
    runner = web.AppRunner(app, shutdown_timeout=0.1)
    await runner.setup()
    await web.TCPSite(runner, revisions.ACTIVATOR, stats_stream.PORT).start()
    controller = await asyncio.to_thread(
        controllers.start_controller, bed, *_FLAGS, values=helm.load_values("scale-to-zero")
    )
    try:
        yield Autoscaler(controller.pid, send, controller)
    finally:
        await asyncio.to_thread(controller.stop)
        bed.processes.remove(controller)
        await runner.cleanup()


@contextlib.asynccontextmanager
async def run_knative(bed: Bed) -> AsyncIterator[Autoscaler]:
    """Run Knative's autoscaler on the ServerlessServices that ingressctl left."""
    process = Process(
        "autoscaler",
        [go_build.ensure_built(KNATIVE_PROGRAM), f"-kubeconfig={bed.kubeconfig}"],
        log=bed.logs / "knative-autoscaler.log",
        environment={
            "SYSTEM_NAMESPACE": knative.NAMESPACE,
            "POD_NAME": "autoscaler",
            "POD_IP": revisions.ACTIVATOR,
        },
    )
    await asyncio.to_thread(process.start, _is_knative_listening)
    try:
        async with (
            aiohttp.ClientSession() as session,
            session.ws_connect("ws://{}:{}".format(*_KNATIVE_STATS)) as channel,
        ):

            async def send(name: str, held: int) -> None:
                fields = revisions.NAMESPACE.encode(), name.encode(), pods.encode_stat("a", held)
                message = b"".join(pods.encode_field(*field) for field in enumerate(fields, 1))
                await channel.send_bytes(pods.encode_field(1, message))

            yield Autoscaler(process.pid, send)
    finally:
        await asyncio.to_thread(process.stop)
        # ingressctl does not start Serving's reconcilers while Knative holds a Lease.
        bed.kubectl("delete", "leases", "--all", "-n", knative.NAMESPACE)


def _is_knative_listening() -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(_KNATIVE_STATS) == 0
