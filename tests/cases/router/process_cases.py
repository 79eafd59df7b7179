"""Run field cases that check a router process for leaks and graceful shutdown."""

import asyncio
from collections.abc import AsyncIterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit, urlunsplit

from ingressctl.core.compat.differences import Compat
from ingressctl.core.snapshot import Snapshot
from tests.cases import field_stage, field_state, stages
from tests.cases.case_loader import CaseRun
from tests.cases.router import case_client, field, field_assertions, processes
from tests.cases.router.field_stubs import Stubs
from tests.cases.router.processes import RouterProcess

WARMUP_REQUESTS = 200
MARGIN_SECONDS = 1.0
"""Stop sending this long before the router stops accepting requests."""
EXIT_TIMEOUT_SECONDS = 15.0
SENDERS = 4
REST_KEYS = frozenset("seconds maxMemoryGrowthMiB openCalls".split())
STOP_KEYS = frozenset(
    "signal readyzBefore readyzAfter acceptSeconds failedRequests exitCode".split()
)


def evaluate(run: CaseRun) -> list[str]:
    """Run the case and return its failures."""
    spec = field_stage.parse_assert_block(run.expect["assert"])["router"]
    world = Snapshot.of(field_stage.load_input(run, {}))
    state = field_state.converge("input", world, stages.settings_of(run), workloads=True)
    (rendered,) = field.iter_router_configs(state)
    return asyncio.run(_run_case(spec, rendered, state.settings.compat))


async def _run_case(
    spec: Mapping[str, Any], rendered: field.RouterConfig, compat: Compat
) -> list[str]:
    steps = Stubs(dict(spec["stubs"]))
    await steps.start()
    try:
        graph = _rewrite_urls(rendered.graph, steps)
        async with processes.run_router(graph, rendered.environment, compat) as process:
            if "stop" in spec:
                return [failure async for failure in _check_shutdown(spec, process)]
            return await _check_leaks(spec, process, steps)
    finally:
        await steps.stop()


def _rewrite_urls(value: Any, steps: Stubs) -> Any:
    """Point step URLs at the stubs, because a subprocess uses the system resolver."""
    if isinstance(value, dict):
        return {key: _rewrite_urls(inner, steps) for key, inner in value.items()}
    if isinstance(value, list):
        return [_rewrite_urls(inner, steps) for inner in value]
    if not isinstance(value, str) or not value.startswith("http://"):
        return value
    parts = urlsplit(value)
    port = steps.ports[parts.hostname or "", False]
    return urlunsplit(parts._replace(netloc=f"127.0.0.1:{port}"))


async def _check_leaks(spec: Mapping[str, Any], process: RouterProcess, steps: Stubs) -> list[str]:
    rest = spec["rest"]
    field.validate_keys(rest, REST_KEYS, "rest")
    failures: list[str] = []
    await field.send_requests({**spec["requests"][0], "repeat": WARMUP_REQUESTS}, process.port)
    before = _read_rss_kib(process)
    for request in spec["requests"]:
        responses = await field.send_requests(request, process.port)
        failures += field_assertions.evaluate(request["expect"], responses, steps)
    await asyncio.sleep(rest["seconds"])
    grown = (_read_rss_kib(process) - before) / 1024
    if grown > rest.get("maxMemoryGrowthMiB", grown):
        failures.append(f"the memory grew by {grown:.1f} MiB")
    if steps.open != rest.get("openCalls", steps.open):
        failures.append(f"{steps.open} calls are open")
    return failures


def _read_rss_kib(process: RouterProcess) -> int:
    status = Path(f"/proc/{process.process.pid}/status").read_text()
    return int(next(line for line in status.splitlines() if line.startswith("VmRSS")).split()[1])


async def _check_shutdown(spec: Mapping[str, Any], process: RouterProcess) -> AsyncIterator[str]:
    """Signal the router while it is under load and yield the failures."""
    stop, (request,) = spec["stop"], spec["requests"]
    field.validate_keys(stop, STOP_KEYS, "stop")
    if await _probe_readiness(process) != stop["readyzBefore"]:
        yield "/readyz before the signal"
    done = asyncio.Event()
    senders = [asyncio.ensure_future(_send(request, process, done)) for _ in range(SENDERS)]
    await asyncio.sleep(0.5)
    process.signal(f"SIG{stop['signal']}")
    await asyncio.sleep(0.3)
    if await _probe_readiness(process) != stop["readyzAfter"]:
        yield "/readyz after the signal"
    await asyncio.sleep(stop["acceptSeconds"] - MARGIN_SECONDS)
    done.set()
    failed = [failure for failures in await asyncio.gather(*senders) for failure in failures]
    if len(failed) > stop["failedRequests"]:
        yield f"{len(failed)} requests failed, {failed[0]} among them"
    async with asyncio.timeout(EXIT_TIMEOUT_SECONDS):
        code = await process.process.wait()
    if code != stop["exitCode"]:
        yield f"exit status {code}"


async def _probe_readiness(process: RouterProcess) -> int:
    response = await case_client.send_request(process.port, {"method": "GET", "path": "/readyz"})
    return response.head.status if response.head else 0


async def _send(
    request: Mapping[str, Any], process: RouterProcess, done: asyncio.Event
) -> list[str]:
    """Send requests sequentially, each on a new connection."""
    failures: list[str] = []
    while not done.is_set():
        try:
            response = await case_client.send_request(
                process.port, _to_request_spec(request["send"])
            )
        except OSError as error:
            failures.append(str(error))
            continue
        status = response.head.status if response.head else 0
        if status != request["expect"]["status"]:
            failures.append(f"status {status}")
    return failures


def _to_request_spec(send: Mapping[str, Any]) -> dict[str, Any]:
    return {**{key: send[key] for key in ("method", "path", "headers")}, "text": send["body"]}
