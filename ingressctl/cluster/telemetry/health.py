"""HTTP endpoints: /healthz and /readyz on one port, /metrics on another."""

import asyncio
import socket
import ssl
from collections.abc import Callable, Sequence

from aiohttp import web

from ingressctl.cluster.telemetry.metrics import Metrics


class ListenError(Exception):
    """A port cannot be bound. The message is user-facing."""


async def listen(runner: web.AppRunner, port: int, tls: ssl.SSLContext | None = None) -> None:
    """Serve an application on all addresses. Raises ListenError."""
    await runner.setup()
    host = None if socket.has_dualstack_ipv6() else "0.0.0.0"
    try:
        await web.TCPSite(runner, host, port, ssl_context=tls).start()
    except OSError as error:
        raise ListenError(f"cannot listen on port {port}: {error.strerror}") from None


class HealthServer:
    """Serves health checks and metrics. `unready` returns the reasons for not being ready."""

    def __init__(self, metrics: Metrics, unready: Callable[[], Sequence[str]]) -> None:
        self._metrics = metrics
        self._unready = unready
        self._runners: list[web.AppRunner] = []

    async def start(self, *, health_port: int, metrics_port: int) -> None:
        """Listen on all addresses, skipping any port that is 0. Raises ListenError."""
        health = web.Application()
        health.router.add_get("/healthz", self._handle_healthz)
        health.router.add_get("/readyz", self._handle_readyz)
        metrics = web.Application()
        metrics.router.add_get("/metrics", self._handle_metrics)
        for app, port in ((health, health_port), (metrics, metrics_port)):
            if port:
                self._runners.append(web.AppRunner(app, access_log=None))
                await listen(self._runners[-1], port)

    async def stop(self) -> None:
        """Stop listening on both ports."""
        for runner in self._runners:
            await runner.cleanup()

    async def _handle_healthz(self, request: web.Request) -> web.Response:
        """Respond with 200, since any response proves that the event loop is running."""
        return web.Response(text="ok\n")

    async def _handle_readyz(self, request: web.Request) -> web.Response:
        reasons = self._unready()
        if reasons:
            return web.Response(status=503, text="".join(f"{reason}\n" for reason in reasons))
        return web.Response(text="ok\n")

    async def _handle_metrics(self, request: web.Request) -> web.Response:
        text = await asyncio.to_thread(self._metrics.render)
        return web.Response(body=text, headers={"Content-Type": "text/plain; version=0.0.4"})
