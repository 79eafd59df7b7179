"""Replace the only pod that a quota allows, with a right, a wrong and a crashing model."""

import json
import time
from typing import Any

from e2e.addons import manifests
from e2e.bed import poll
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import ANY_HOST, Traffic
from e2e.node import workloads
from e2e.node.node import Node
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION

PLAN = {
    "maxSurge": 0,
    "compare": {"configMap": "requests", "ignoreFields": ["host", "pod", "version"]},
    "steps": [{"weight": 100}],
}
SECONDS, SAMPLE = 400, 6


class Updates:
    """A service under load. Its requests may fail during an outage, but none gets a bad answer."""

    def __init__(self, node: Node, mode: str) -> None:
        self._node, self._mode, self._namespace = node, mode, f"only-{mode.lower()}"
        host = f"iris-{self._namespace}.example.com"
        self._traffic = Traffic(
            manifests.LOAD_BALANCER, host, ["v1", "v2"], rate=3, backend_host=ANY_HOST
        )

    def check(self) -> None:
        """Require that a good model serves after each update, and print each outage's length."""
        self._node.kubectl("create", "namespace", self._namespace)
        self._kubectl("create", "quota", "pods", "--hard=pods=1")
        self._kubectl("create", "configmap", "requests", '--from-literal=rows={"instances": [1]}')
        self._deploy({})
        workloads.wait_until_ready(self._node, "isvc", "iris", self._namespace)
        with BackgroundLoop() as loop:
            loop.run(self._traffic.start())
            try:
                self._update({"VERSION": "wrong", "STATUS": "418"}, "RolledBack", "v1")
                self._update({"VERSION": "crashing", "CRASH": "1"}, "RolledBack", "v1")
                self._update({"VERSION": "v2"}, "Succeeded", "v2")
            finally:
                loop.run(self._traffic.stop())
        assert not [item for item in self._traffic.failures if "wrong" in item.text]
        self._node.kubectl("delete", "namespace", self._namespace, "--wait=false")

    def _kubectl(self, *arguments: str) -> str:
        return self._node.kubectl(*arguments, "-n", self._namespace)

    def _deploy(self, env: dict[str, str]) -> None:
        spec: dict[str, Any] = {
            "predictor": {**workloads.build_model(VERSION="v1"), "maxReplicas": 1}
        }
        if env and self._mode == "Knative":
            spec["predictor"] |= workloads.build_model(**env)
        elif env:
            canary = {"name": "next", **workloads.build_model(**env)}
            spec["canary"] = [{"trafficPercent": 0, "predictor": canary}]
        annotations = {MODE_ANNOTATION: self._mode, rollouts.PLAN_ANNOTATION: json.dumps(PLAN)}
        service = workloads.build_service(
            "iris", spec, namespace=self._namespace, annotations=annotations
        )
        manifests.apply(self._node, [service])

    def _update(self, env: dict[str, str], stage: str, serving: str) -> None:
        self._deploy(env)
        poll.until("the outage", self._is_down, seconds=SECONDS, interval=1)
        start = time.monotonic()
        poll.until("its end", lambda: not self._is_down(), seconds=SECONDS, interval=1)
        print(f"{self._mode}, {env['VERSION']}: down for {time.monotonic() - start:.0f} s")
        poll.until(stage, lambda: self._read_progress().stage == stage, seconds=SECONDS, interval=1)
        poll.until(f"only {serving}", lambda: self._list_answers() == {serving}, seconds=SECONDS)

    def _read_progress(self) -> rollouts.Progress:
        progress = rollouts.read_progress(json.loads(self._kubectl("get", "isvc/iris", "-o=json")))
        return progress or rollouts.Progress("", "Progressing", 1, 1, 0)

    def _is_down(self) -> bool:
        size = self._read_progress().size
        return bool(size and size.outage_since)

    def _list_answers(self) -> set[str]:
        numbers = self._traffic.list_next(SAMPLE)
        poll.until("responses", lambda: self._traffic.have_ended(numbers), seconds=SECONDS)
        return set(self._traffic.count_versions(numbers))
