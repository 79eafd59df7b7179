"""`describe` and `check` on a cluster in which a model's pod does not pass its probe."""

import asyncio

import pytest

from ingressctl.api.kserve import kserve_controller
from tests.apiserver import builders
from tests.apiserver.server import ApiServer
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.kingress.builders import build

REFUSED = "Readiness probe failed: dial tcp 10.0.0.7:8080: connect: connection refused"


async def test_the_port_and_the_kubelets_message_are_named(tmp_path):
    unready = {"conditions": [{"type": "Ready", "status": "False", "reason": "ContainersNotReady"}]}
    container = {"name": "model", "readinessProbe": {"tcpSocket": {"port": 8080}}}
    running = {"name": "model", "ready": False, "state": {"running": {}}}
    status = {**unready, "containerStatuses": [running]}
    event = {"reason": "Unhealthy", "note": REFUSED, "regarding": {"name": "p"}}
    async with ApiServer() as server:
        builders.seed_cluster(server)
        server.put(
            build("v1", "Pod", "p", "team-a", spec={"containers": [container]}, status=status),
            build("events.k8s.io/v1", "Event", "p.1", "team-a", **event),
            {**builders.service("m"), "status": unready},
        )
        flags = ("--kubeconfig", server.kubeconfig(tmp_path / "kubeconfig"), "-n", "team-a")
        described = await asyncio.to_thread(run, "describe", "pod/p", *flags)
        checked = await asyncio.to_thread(run, "check", *flags)
    assert f"readiness probe (tcpSocket on port 8080): {REFUSED}" in described.out
    assert "[IC5740]" in checked.out.splitlines()[0]
    assert "InferenceService team-a/m is not ready" in checked.out


@pytest.mark.parametrize("status", [{}, {"conditions": [{"type": "Ready", "status": "True"}]}])
async def test_kserve_alone_needs_no_controller(tmp_path, status):
    manager = build("apps/v1", "Deployment", "kserve-controller-manager", "kserve")
    manager["metadata"]["labels"] = dict(kserve_controller.LABELS)
    async with ApiServer() as server:
        builders.seed_cluster(server)
        server.put(manager, {**builders.service("m"), "status": status})
        flags = ("--kubeconfig", server.kubeconfig(tmp_path / "kubeconfig"), "--show-all")
        checked = await asyncio.to_thread(run, "check", *flags)
        planned = await asyncio.to_thread(run, "check", *flags, "--setup", "rollouts")
    assert "set-up: KServe" in checked.err
    assert "IC5740" not in checked.out
    assert "IC5740" in planned.out
