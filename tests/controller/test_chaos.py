"""Inject faults into the in-memory API server in random order while objects change.

The final state must equal that without faults, with no internal error and a bounded number of
requests and writes.
"""

import asyncio
import json
import logging
import random
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.core.status.route_status import SERVED_ANNOTATION
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import (
    FAST,
    build_config,
    eventually,
    running_replica,
    wait_until_stable,
)
from tests.apiserver.server import ApiServer
from tests.faults.fault_schedule import FaultSchedule, Timing
from tests.faults.proxy import FaultProxy

STEPS = 120
NAMES = 12
SETTLED = 4.0
"""Seconds of quiet after which no gateway is waited for: times of writes are whole seconds, a
renamed host waits twice, and a busy machine is late."""

SHORT = Timing(delay=0.3, life=0.5, retry_after=1)
GIVEN = build_config(
    options=replace(build_config().options, guard=GuardOptions(enabled=False)),
    timing=replace(FAST, idle_timeout=0.6),
)
KINDS = ("InferenceService", "Deployment", "Service", "HTTPRoute")


async def change(server: ApiServer, seed: int, *, pause: float) -> None:
    """Make seeded random changes to services, their children and the configuration."""
    choose = random.Random(f"changes {seed}")
    for step in range(STEPS):
        name, what = f"s-{choose.randrange(NAMES)}", choose.random()
        _step(server, name, what, step)
        if step % 40 == 39:
            server.objects.expire()
        if step % 10 == 9:
            server.watches.cut()
        await asyncio.sleep(pause)
    server.put(builders.config(ingressDomain="last.example.com"))


def _step(server: ApiServer, name: str, what: float, step: int) -> None:
    stored = server.get("InferenceService", name)
    if what < 0.6 or stored is None:
        server.put(builders.service(name, image=f"stub:{step}"))
    elif what < 0.7:
        server.delete("InferenceService", name)
    elif what < 0.8 and server.get("HTTPRoute", name):
        server.delete("HTTPRoute", name)
    elif what < 0.9 and server.get("HTTPRoute", name):
        server.patch("HTTPRoute", name, {"spec": {"hostnames": [f"x{step}.example.com"]}})
    else:
        server.put(builders.config(ingressDomain=f"d{step}.example.com"))


def state(server: ApiServer) -> dict[str, Any]:
    found = {}
    for kind in KINDS:
        for obj in server.objects.everything():
            if obj["kind"] == kind:
                meta = obj["metadata"]
                found[f"{kind} {meta['namespace']}/{meta['name']}"] = {
                    "labels": meta.get("labels"),
                    "annotations": meta.get("annotations"),
                    "spec": obj.get("spec"),
                    "status": _timeless(obj.get("status")),
                }
    return json.loads(json.dumps(found, sort_keys=True))


def _timeless(value: Any) -> Any:
    if isinstance(value, dict) and SERVED_ANNOTATION in value:
        # The earlier entries are history: they depend on which edits served before the next one.
        return value | {SERVED_ANNOTATION: json.loads(value[SERVED_ANNOTATION])[-1]}
    if isinstance(value, dict):
        aside = ("lastTransitionTime", "observedGeneration")
        return {key: _timeless(inner) for key, inner in value.items() if key not in aside}
    return [_timeless(inner) for inner in value] if isinstance(value, list) else value


async def without_faults(seed: int, folder: Path) -> dict[str, Any]:
    async with ApiServer() as server, fake_controllers.run(server):
        builders.seed_cluster(server)
        async with running_replica(server.kubeconfig(folder / "calm"), GIVEN):
            await change(server, seed, pause=0.0)
            await eventually("the first write", lambda: server.written)
            await wait_until_stable(lambda: server.work, for_seconds=SETTLED)
            return state(server)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, 2, 3])
async def test_state_converges_despite_injected_faults(
    seed: int, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    expected = await without_faults(seed, tmp_path)
    faults = FaultSchedule(seed, rate=0.25, timing=SHORT)
    caplog.set_level(logging.INFO, logger="ingressctl")
    async with ApiServer() as server, fake_controllers.run(server):
        builders.seed_cluster(server)
        async with FaultProxy(server.url, faults) as proxy:
            kubeconfig = server.kubeconfig(tmp_path / "faulty", url=proxy.url)
            async with running_replica(kubeconfig, GIVEN):
                await change(server, seed, pause=0.05)
                faults.on = False
                try:
                    await eventually("as without faults", lambda: state(server) == expected)
                except AssertionError:
                    assert state(server) == expected
                await wait_until_stable(lambda: server.work, for_seconds=SETTLED)
                assert state(server) == expected
                # The simulated server logs an error if a client disconnects early.
                records = (it for it in caplog.records if it.name != "aiohttp.server")
                errors = [it for it in records if "internal error" in it.msg or it.exc_info]
                assert errors == [], "a fault of the network is no defect"
                _check_bounds(server, proxy)
    assert sum(faults.met.values()) > STEPS / 2
    assert len(faults.met) >= 8, "of all sorts"


def _check_bounds(server: ApiServer, proxy: FaultProxy) -> None:
    """Each change may cost its own writes, plus those that faults made the controller repeat."""
    changes = STEPS + NAMES * (STEPS // 20)  # a turn of the configuration is one for each service
    met = sum(proxy.faults.met.values())
    assert len(server.written) <= changes * 4 + met
    assert server.work <= changes * 6 + met * 4
