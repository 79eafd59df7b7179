"""Roll out a model of several slow pods, with one pod to spare in its quota or on the node."""

import json
from typing import Any, Literal

from e2e.addons import manifests
from e2e.bed import poll
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import ANY_HOST, Traffic
from e2e.node import workloads
from e2e.node.node import Node
from ingressctl.api.knative import revision_overrides
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.core.status import workload_progress

PODS = 3
STEPS = "steps: [{weight: 10, pause: 5s}, {weight: 100}]"
SECONDS = 600


class Rollout:
    """A service under load, whose canary can grow only as the stable version shrinks."""

    def __init__(self, node: Node, mode: str, limit: Literal["quota", "node"]) -> None:
        self._node, self._mode, self._limit = node, mode, limit
        self._namespace = f"{limit}-{mode.lower()}"
        self._resource = f"example.com/gpu-{self._namespace}"
        self._shares: list[int] = []

    def check(self) -> None:
        """Require that the share follows the pods, no request fails, and nothing stays raised."""
        self._node.kubectl("create", "namespace", self._namespace)
        self._limit_room()
        self._deploy("")
        workloads.wait_until_ready(self._node, "isvc", "iris", self._namespace)
        # The service is ready with its first pod, and an HPA adds the others at its next sync.
        poll.until("the stable pods", self._has_all_pods, seconds=SECONDS, interval=1)
        host = f"iris-{self._namespace}.example.com"
        traffic = Traffic(
            manifests.LOAD_BALANCER, host, ["v1", "v2"], rate=10, backend_host=ANY_HOST
        )
        with BackgroundLoop() as loop:
            loop.run(traffic.start())
            try:
                self._deploy("v2")
                poll.until("the rollout", self._has_succeeded, seconds=SECONDS, interval=0.5)
            finally:
                loop.run(traffic.stop())
        assert not traffic.failures, traffic.failures
        assert {10, 34, 67, 100} <= set(self._shares), self._shares
        assert self._shares == sorted(self._shares), self._shares
        poll.until("the user's minima", self._is_restored, seconds=SECONDS, interval=1)
        self._node.kubectl("delete", "namespace", self._namespace, "--wait=false")

    def _kubectl(self, *arguments: str) -> str:
        return self._node.kubectl(*arguments, "-n", self._namespace)

    def _limit_room(self) -> None:
        """The scheduler counts an extended resource as it does GPUs."""
        if self._limit == "quota":
            self._kubectl("create", "quota", "pods", f"--hard=pods={PODS + 1}")
            return
        amount, node = (
            {self._resource: str(PODS + 1)},
            self._node.kubectl("get", "nodes", "-o=name"),
        )
        patch = json.dumps({"status": {"capacity": amount, "allocatable": amount}})
        self._node.kubectl(
            "patch", node.strip(), "--subresource=status", "--type=merge", "-p", patch
        )

    def _deploy(self, version: str) -> None:
        stable, canary = (
            workloads.build_model(VERSION=name, READY_AFTER="5") for name in ("v1", "v2")
        )
        plan = STEPS
        if self._limit == "node":
            plan += "\nmaxSurge: 1"
            for model in (stable, canary):
                resources = model["model"]["resources"]
                limits = {**resources.get("limits", {}), self._resource: "1"}
                model["model"]["resources"] = {**resources, "limits": limits}
        spec: dict[str, Any] = {"predictor": {**stable, "minReplicas": PODS}}
        if version and self._mode == "Knative":
            spec["predictor"] |= canary
        elif version:
            spec["canary"] = [{"trafficPercent": 0, "predictor": {"name": "next", **canary}}]
        annotations = {MODE_ANNOTATION: self._mode, rollouts.PLAN_ANNOTATION: plan}
        service = workloads.build_service(
            "iris", spec, namespace=self._namespace, annotations=annotations
        )
        manifests.apply(self._node, [service])

    def _has_all_pods(self) -> bool:
        deployments = json.loads(self._kubectl("get", "deployments", "-o=json"))["items"]
        return sum(map(workload_progress.count_pods, deployments)) == PODS

    def _has_succeeded(self) -> bool:
        progress = rollouts.read_progress(json.loads(self._kubectl("get", "isvc/iris", "-o=json")))
        if progress is None or progress.is_idle:
            return False
        assert progress.phase != "RolledBack", progress
        self._shares.append(progress.share)
        return progress.is_complete

    def _is_restored(self) -> bool:
        revisions = json.loads(self._kubectl("get", "revisions", "-o=json"))["items"]
        return not any(map(revision_overrides.build_restore_patch, revisions))
