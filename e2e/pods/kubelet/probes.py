"""Container probes (exec, HTTP, TCP and gRPC) with their delays and thresholds."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any

import aiohttp
import grpc

HEALTH_CHECK = "/grpc.health.v1.Health/Check"
# An encoded HealthCheckResponse with status SERVING.
SERVING = b"\x08\x01"
# TimeoutError is an OSError.
FAILURES = (OSError, aiohttp.ClientError, grpc.RpcError, ValueError)
EAGER_INTERVAL, EAGER_BACKOFF = 0.1, 1.3
Execute = Callable[[list[str]], Awaitable[int]]


@dataclass(frozen=True, slots=True)
class Target:
    """A probed container: its address, its named ports and a way to exec in it."""

    address: str
    ports: Mapping[str, int]
    execute: Execute

    def resolve_port(self, port: str | int) -> int:
        """Return the number of a numeric or named port."""
        return self.ports.get(str(port)) or int(port)


async def watch_health(
    probe: Mapping[str, Any], attempt: Callable[[], Awaitable[bool]], *, eager: bool = False
) -> AsyncIterator[bool]:
    """Probe indefinitely, yielding the result whenever its threshold is reached.

    With `eager`, probe more often until the first success, as a kubelet may for readiness.
    """
    await asyncio.sleep(probe.get("initialDelaySeconds", 0))
    needed = {
        True: probe.get("successThreshold", 1),
        False: probe.get("failureThreshold", 3),
    }
    period = probe.get("periodSeconds", 10)
    interval = EAGER_INTERVAL if eager else period
    last, streak = False, 0
    while True:
        healthy = await _attempt_with_timeout(probe.get("timeoutSeconds", 1), attempt)
        streak = streak + 1 if healthy == last else 1
        last = healthy
        if streak >= needed[healthy]:
            yield healthy
        interval = period if healthy else min(interval * EAGER_BACKOFF, period)
        await asyncio.sleep(interval)


async def _attempt_with_timeout(seconds: float, attempt: Callable[[], Awaitable[bool]]) -> bool:
    try:
        async with asyncio.timeout(seconds):
            return await attempt()
    except FAILURES:
        return False


async def attempt(probe: Mapping[str, Any], target: Target) -> bool:
    """Probe once and return whether it succeeded. Connection errors propagate."""
    if "exec" in probe:
        return await target.execute(probe["exec"]["command"]) == 0
    if "httpGet" in probe:
        return await _probe_http(probe["httpGet"], target)
    if "tcpSocket" in probe:
        return await _probe_tcp(probe["tcpSocket"], target)
    return await _probe_grpc(probe["grpc"], target)


async def _probe_http(action: Mapping[str, Any], target: Target) -> bool:
    scheme = action.get("scheme", "HTTP").lower()
    host = action.get("host") or target.address
    url = f"{scheme}://{host}:{target.resolve_port(action['port'])}{action.get('path') or '/'}"
    headers = {"User-Agent": "kube-probe/1.36"}
    headers |= {header["name"]: header["value"] for header in action.get("httpHeaders", ())}
    async with (
        aiohttp.ClientSession() as session,
        session.get(url, headers=headers, allow_redirects=False, ssl=False) as response,
    ):
        return 200 <= response.status < 400


async def _probe_tcp(action: Mapping[str, Any], target: Target) -> bool:
    host = action.get("host") or target.address
    _, writer = await asyncio.open_connection(host, target.resolve_port(action["port"]))
    writer.close()
    return True


async def _probe_grpc(action: Mapping[str, Any], target: Target) -> bool:
    name = action.get("service", "").encode()
    # HealthCheckRequest: its only field is the name of the service.
    request = b"\x0a" + bytes([len(name)]) + name if name else b""
    async with grpc.aio.insecure_channel(f"{target.address}:{action['port']}") as channel:
        reply = await channel.unary_unary(HEALTH_CHECK)(request)
        return bytes(reply) == SERVING
