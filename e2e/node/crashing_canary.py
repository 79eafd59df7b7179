"""Roll out a model that its own traffic kills, and measure what each crash costs."""

import asyncio
import contextlib
import json
import math
import time
from datetime import datetime
from typing import Any

from e2e.addons import manifests
from e2e.bed import poll
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import ANY_HOST, Traffic
from e2e.node import workloads
from e2e.node.node import Node
from e2e.scale import cluster
from e2e.terminal import Terminal
from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.kserve import rollouts, route_labels
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION

PLAN = {rollouts.PLAN_ANNOTATION: "steps: [{weight: 50, pause: 1h}, {weight: 100}]"}
SAMPLE = 60
CLIENT_TIMEOUT = 5
"""A request that waits longer for the canary to restart counts as lost."""


class Rollout:
    """A service under load, whose plan has no gate, timeout or comparison."""

    def __init__(self, node: Node, shell: Terminal, mode: str) -> None:
        self._node, self._shell, self._mode = node, shell, mode
        self._name = f"crashing-{mode.lower()}"
        self._reports: dict[float, float] = {}
        """The time at which a pod's status first showed each crash, by the time of the crash."""

    def check(self) -> None:
        """Require a rollback after which no request fails, and print the cost of each crash."""
        self._deploy(predictor=workloads.build_model())
        self._shell.run(f"ingressctl wait isvc/{self._name} -n default --for rollout --timeout=4m")
        host, began = f"{self._name}-default.example.com", time.time()
        traffic = Traffic(
            manifests.LOAD_BALANCER, host, ["v1", "v2"], rate=20, backend_host=ANY_HOST
        )
        traffic.timeout = CLIENT_TIMEOUT
        with BackgroundLoop() as loop:
            loop.run(self._start(traffic))
            try:
                self._roll_out()
                numbers = traffic.list_next(SAMPLE)
                poll.until("responses", lambda: traffic.have_ended(numbers), seconds=60)
            finally:
                loop.run(self._stop(traffic))
        self._print_costs([began + failure.second for failure in traffic.failures])
        versions = traffic.count_versions(numbers)
        assert versions == {"v1": SAMPLE}, versions
        self._node.kubectl("delete", "isvc", self._name)
        children = ("get", "ksvc,revisions", f"-l={route_labels.SERVICE_LABEL}={self._name}")
        poll.until("the deletion", lambda: not self._node.kubectl(*children), seconds=60)

    def _roll_out(self) -> None:
        canary = workloads.build_model(VERSION="v2", CRASH_AFTER="50")
        if self._mode == "Knative":
            self._deploy(predictor=canary)
        else:
            entry = {"trafficPercent": 0, "predictor": {"name": "next", **canary}}
            self._deploy(predictor=workloads.build_model(), canary=[entry])

        def read_reason() -> str:
            obj = json.loads(self._node.kubectl("get", "isvc", self._name, "-o=json"))
            progress = rollouts.read_progress(obj)
            return progress.message if progress and progress.stage == "RolledBack" else ""

        reason = poll.until("the rollback", read_reason, seconds=workloads.SECONDS, interval=1)
        assert "the canary crashed" in reason, reason

    def _deploy(self, **spec: Any) -> None:
        annotations = {MODE_ANNOTATION: self._mode, **PLAN}
        service = workloads.build_service(self._name, spec, annotations=annotations)
        manifests.apply(self._node, [service])

    async def _start(self, traffic: Traffic) -> None:
        self._watching = asyncio.create_task(self._watch_pods())
        await traffic.start()

    async def _stop(self, traffic: Traffic) -> None:
        self._watching.cancel()
        await traffic.stop()
        with contextlib.suppress(asyncio.CancelledError):
            await self._watching

    async def _watch_pods(self) -> None:
        query = {"watch": "true", "labelSelector": f"{route_labels.SERVICE_LABEL}={self._name}"}
        query["resourceVersion"] = "0"  # a consistent watch fails while the watch cache is behind
        async with cluster.connect(self._node.kubeconfig) as client:
            async for line in client.watch("/api/v1/pods", query, idle_timeout=workloads.SECONDS):
                pod = json.loads(line)["object"]
                assert pod["kind"] == "Pod", pod
                if "deletionTimestamp" not in pod["metadata"]:
                    for container in list_items(pod["status"], "containerStatuses"):
                        self._record_crashes(container)

    def _record_crashes(self, container: Any) -> None:
        for field in ("state", "lastState"):
            if ended := get_text(container, field, "terminated", "finishedAt"):
                self._reports.setdefault(datetime.fromisoformat(ended).timestamp(), time.time())

    def _print_costs(self, lost: list[float]) -> None:
        """`lost` has the times at which the failed requests were sent."""
        crashes = sorted(self._reports)
        assert crashes, "no pod has reported a crash"
        for crash, following in zip(crashes, (*crashes[1:], math.inf), strict=True):
            # A container ends a little after its last response.
            own = [sent for sent in lost if crash - 1 <= sent < following - 1]
            seconds = max(own, default=crash) - self._reports[crash]
            print(
                f"{self._mode}: {len(own)} requests lost, the last {seconds:+.1f} s from the report"
            )
