"""The comparison gate on an installed release, for any gateway at the load balancer's address."""

import json
from collections.abc import Callable
from typing import Any

import pytest
import yaml

from e2e import second_hop
from e2e.addons import manifests
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import ANY_HOST, PATH, Traffic
from e2e.mesh import scenarios
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts

REQUESTS = 20
MARKER = "only-in-the-bodies"
PLAN = {
    "compare": {
        "configMap": "requests",
        # Of what the echo models return, this leaves the path, the body and the version.
        "ignoreFields": ["pod", "host", "peer", "headers", "in_flight"],
    },
    "steps": [{"weight": 50}, {"weight": 100}],
    "interval": "2s",
}

BuildModel = Callable[[str, str], dict[str, Any]]
"""Returns a predictor's `model` from the version that it reports, and a name for its build."""


class Rollout:
    """An InferenceService whose right answer is the version `v1`."""

    def __init__(self, bed: Bed, shell: Terminal, mode: str, build_model: BuildModel) -> None:
        self._bed, self._shell, self._mode, self._build_model = bed, shell, mode, build_model
        self._name = f"compared-{mode.lower()}"
        self._host = f"{self._name}-default.example.com"

    def check(self) -> None:
        """Under load, roll out a healthy model with wrong answers, and then a right one."""
        self._apply_requests()
        self._deploy(predictor={"model": self._build_model("v1", "first")})
        stable_pod = self._fetch_pod()
        traffic = Traffic(
            manifests.LOAD_BALANCER, self._host, ["v1"], rate=20, backend_host=ANY_HOST
        )
        with BackgroundLoop() as loop:
            loop.run(traffic.start())
            try:
                self._check_wrong_model()
                self._deploy_next("v1", "right")
                result = self._wait_for_stage("Succeeded")
                assert (result.phase, result.weight) == ("Succeeded", 100), result
                self._shell.run(f"ingressctl wait isvc/{self._name} -n default --for rollout")
                assert stable_pod not in {self._fetch_pod() for _ in range(20)}
            finally:
                loop.run(traffic.stop())
        assert not traffic.failures  # which a response of the wrong model would be
        assert traffic.answered > 100
        self._bed.kubectl("delete", "isvc", self._name)

    def _check_wrong_model(self) -> None:
        with pytest.raises(AssertionError, match="will not become ready: RolledBack"):
            self._deploy_next(MARKER, "wrong")
        result = self._wait_for_stage("RolledBack")
        assert (result.phase, result.weight) == ("RolledBack", 0), result
        assert f"{REQUESTS} of {REQUESTS} responses differ" in result.message
        assert "rows.jsonl:1 ($.version)" in result.message
        status = self._shell.run(f"ingressctl canary {self._name} status -n default")
        assert "Details: kubectl get configmap requests -n default" in status
        assert MARKER not in status + self._bed.kubectl("get", "events", "-o=json")
        assert not {"IC5904", "IC7204"} & {item["code"] for item in self._shell.check()}

    def _apply_requests(self) -> None:
        bodies = (json.dumps({"instances": [[row, MARKER]]}) for row in range(REQUESTS))
        config_map = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {"name": "requests", "namespace": "default"},
            "data": {"rows.jsonl": "\n".join(bodies)},
        }
        manifests.apply(self._bed, [config_map])

    def _deploy_next(self, version: str, build: str) -> None:
        model = self._build_model(version, build)
        if self._mode == "Knative":
            self._deploy(predictor={"model": model})
        else:
            canary = {"trafficPercent": 0, "predictor": {"name": "next", "model": model}}
            self._deploy(predictor={"model": self._build_model("v1", "first")}, canary=[canary])

    def _wait_for_stage(self, stage: rollouts.Stage) -> rollouts.Progress:
        def get_result() -> rollouts.Progress | None:
            now = self._read_progress()
            return now if now and now.stage == stage else None

        try:
            result = poll.until(f"the stage {stage}", get_result, seconds=240, interval=1)
        except poll.WaitTimeoutError:
            pytest.fail(f"the rollout has not reached {stage}: {self._read_progress()}")
        assert result
        return result

    def _deploy(self, **spec: Any) -> None:
        annotations = {rollouts.PLAN_ANNOTATION: yaml.safe_dump(PLAN)}
        second_hop.deploy(self._shell, self._name, self._mode, annotations, **spec)

    def _fetch_pod(self) -> str:
        return str(json.loads(scenarios.fetch(self._host, PATH, b"{}")[1])["pod"])

    def _read_progress(self) -> rollouts.Progress | None:
        obj = json.loads(self._bed.kubectl("get", "isvc", self._name, "-o=json"))
        return rollouts.read_progress(obj)
