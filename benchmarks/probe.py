"""Measure `probe` with its defaults on a cluster of 1,000 services in both deployment modes.

The API server and the gateway are local stand-ins. Every URL is sent over HTTP and HTTPS. The
canaries have their tags but no traffic, since the time to sample a split depends only on --rate.
"""

import asyncio
import json
import multiprocessing
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from concurrent.futures import Executor, ProcessPoolExecutor
from pathlib import Path

from benchmarks import cluster_dump, output
from tests.apiserver.server import ApiServer
from tests.cli.probe_gateways import build_server_context, route, serve_both
from tests.tls import Authority

SERVICES = 1000


def run_command(flags: Sequence[str]) -> dict[str, float]:
    """Run `probe`, which must pass for every service, and return its figures."""
    command = (sys.executable, "-m", "ingressctl", "probe", "-q", "-o", "json", *flags)
    with tempfile.TemporaryFile("w+") as report:
        started = time.monotonic()
        with subprocess.Popen(command, stdout=report) as process:
            _, status, usage = os.wait4(process.pid, 0)
        seconds = time.monotonic() - started
        if status:
            raise SystemExit(f"probe exited with {os.waitstatus_to_exitcode(status)}")
        report.seek(0)
        result = json.load(report)
    answered = {item["object"]["name"] for item in result["probes"] if item["status"] == 200}
    if result["findings"] or len(answered) < SERVICES:
        raise SystemExit(f"probe did not pass for every service: {result['findings'][:3]}")
    return {
        "seconds": seconds,
        "cpu_seconds": usage.ru_utime + usage.ru_stime,
        "mb": usage.ru_maxrss * 1024 / 1e6,
        "probes": len(result["probes"]),
    }


async def measure(launcher: Executor, folder: Path) -> dict[str, float]:
    """Serve the cluster and its gateway, and run the command in `launcher`."""
    dump = cluster_dump.build_dump("istio", SERVICES, canary_percent=0)
    objects = [obj for obj in dump if obj["kind"] != "InferenceGraph"]  # they have no URL there
    gateway = route(set(re.findall(r"[\w.-]+\.example\.(?:com|org)", json.dumps(objects))))
    authority = Authority()
    tls = build_server_context(authority, "*.example.com", "*.models.example.com", "*.example.org")
    (folder / "ca.pem").write_bytes(authority.pem)
    async with ApiServer() as api, serve_both(gateway, gateway, tls) as addresses:
        api.objects.restore(objects)
        kubeconfig = api.kubeconfig(folder / "config")
        cluster = (f"--kubeconfig={kubeconfig}", "--request-timeout=5m")  # the stand-in is slow
        flags = (*addresses, *cluster, f"--cacert={folder / 'ca.pem'}")
        return await asyncio.wrap_future(launcher.submit(run_command, flags))


def main() -> dict[str, float]:
    """A child inherits its parent's peak memory, so the launcher starts before the cluster."""
    context = multiprocessing.get_context("spawn")
    with ProcessPoolExecutor(1, context) as launcher, tempfile.TemporaryDirectory() as folder:
        launcher.submit(os.getpid).result()
        return asyncio.run(measure(launcher, Path(folder)))


if __name__ == "__main__":
    output.print_figures(main)
