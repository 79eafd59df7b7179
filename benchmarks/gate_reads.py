"""``python -m benchmarks.gate_reads [N]``: the CPU that N rollouts need to read three gateway pods.

Each rollout has an error gate and a latency gate, and checks every 30 s. A child process stands in
for the pods, with Istio's labels and three response codes for each version. Prints one JSON object.
"""

import asyncio
import multiprocessing
import socket
import sys
import time
from datetime import timedelta
from typing import cast
from unittest import mock

from aiohttp import web

from benchmarks.gate_odds import START, STEPS
from benchmarks.output import print_figures
from ingressctl.api.formats import proxy_stats, request_metrics
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.rollouts.gate_reader import GateReader

PLAN = STEPS + "gates: [{metric: error-rate, max: 0.01}, {metric: latency, max: 2.5s}]"
PODS, ROUNDS = 3, 10
_OTHER_LABELS = ",".join(f'label_of_istio_{index}="some-usual-value"' for index in range(21))


class _Api:
    """Answers with a Service and its pods."""

    async def get(self, path: str, _query: object = None) -> Raw:
        pod = {"status": {"podIP": "127.0.0.1"}}
        pods = [{**pod, "metadata": {"uid": str(index)}} for index in range(PODS)]
        return {"items": pods, "spec": {"selector": {"app": "gateway"}}}


def build_text() -> str:
    """Return a filtered response in which `COUNT` stands for the number of good requests."""
    bounds = request_metrics.select_istio_service("", "").bounds
    lines = []
    for name in ("canary", "stable"):
        for code, count in ((200, "COUNT"), (400, "1"), (503, "1")):
            labels = (
                f'reporter="source",destination_service="{name}.ns.svc.cluster.local",'
                f'response_code="{code}",response_flags="-",{_OTHER_LABELS}'
            )
            lines.append(f"istio_requests_total{{{labels}}} {count}")
            lines += (
                f'istio_request_duration_milliseconds_bucket{{{labels},le="{bound}"}} {count}'
                for bound in (*(1000 * bound for bound in bounds), "+Inf")
            )
    return "\n".join(lines) + "\n"


def serve(listener: socket.socket) -> None:
    """Serve counters that rise with the time."""
    text, app = build_text(), web.Application()

    async def respond(_: web.Request) -> web.Response:
        return web.Response(text=text.replace("COUNT", str(time.monotonic_ns() // 1000)))

    app.router.add_get(proxy_stats.PATH, respond)
    web.run_app(app, sock=listener, access_log=None, print=None)


async def measure(count: int) -> dict[str, float]:
    """Check every rollout some times, and return the CPU as a share of the plan's interval."""
    plan, reader = rollout_plans.parse(PLAN), GateReader("", client=cast(RestClient, _Api()))
    canary, stable = (
        (request_metrics.select_istio_service("ns", n),) for n in ("canary", "stable")
    )
    progress = replace(rollouts.start_step(plan, 1, "next", "a"), serving_since=START)
    gateways = (proxy_stats.Gateway("istio", "istio-system", "gateway"),)
    state = rollouts.RolloutState(plan, progress, {}, True, None, canary, stable, gateways)
    refs = [Ref("", "", f"team-{index % 10}", str(index)) for index in range(count)]
    before, passed = time.process_time(), 0
    for number in range(ROUNDS):
        now = START + number * timedelta(seconds=30)
        checks = await asyncio.gather(*(reader.check(ref, state, now) for ref in refs))
        passed = sum(bool(check and check.results[1].verdict == "passed") for check in checks)
    seconds = (time.process_time() - before) / ROUNDS
    return {
        "cpu_percent": 100 * seconds / plan.interval.total_seconds(),
        "response_kb": len(build_text()) / 1000,
        "unread": count - passed,
    }


def run(count: int = 100) -> dict[str, float]:
    """Start the pods' process, and measure."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        pods = multiprocessing.get_context("fork").Process(target=serve, args=(listener,))
        pods.start()
        try:
            with mock.patch.dict(proxy_stats.PORTS, istio=listener.getsockname()[1]):
                return asyncio.run(measure(count))
        finally:
            pods.kill()


if __name__ == "__main__":
    print_figures(lambda: run(*map(int, sys.argv[1:])))
