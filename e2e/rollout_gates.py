"""Built-in rollout gates on an installed release, for any gateway and source."""

import contextlib
import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest
import yaml

from e2e import second_hop
from e2e.addons import chart, manifests, monitoring
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import ANY_HOST, TIMEOUT_SECONDS, Traffic
from e2e.mesh.scenarios import build_model
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts

PLAN = {
    "steps": [{"weight": 30, "pause": "12s"}, {"weight": 100, "pause": "12s"}],
    "gates": [
        {"metric": "error-rate", "max": 0.01},
        {"metric": "client-error-rate", "max": 0.05},
        {"metric": "latency", "percentile": 50, "max": "1s"},
    ],
    "interval": "2s",
}
SCRAPE_ERROR = 0.01
"""More than one request in 160. One that ends while Envoy is scraped can count as abandoned."""


class Rollout:
    """An InferenceService with a rollout plan, whose stable model is `v1`."""

    def __init__(self, bed: Bed, shell: Terminal, name: str, mode: str) -> None:
        self.bed, self.shell, self.name, self.mode = bed, shell, name, mode
        self.annotations = {rollouts.PLAN_ANNOTATION: yaml.safe_dump(PLAN)}
        host = f"{name}-default.example.com"
        versions = ("v1", "good", "slow", "hanging", "failing")
        self.traffic = Traffic(
            manifests.LOAD_BALANCER, host, versions, rate=20, backend_host=ANY_HOST
        )

    @contextlib.contextmanager
    def serve(self) -> Iterator[None]:
        """Deploy the stable model, and send it requests. Delete the service afterwards."""
        self._deploy(predictor={"model": build_model("v1")})
        with BackgroundLoop() as loop:
            loop.run(self.traffic.start())
            try:
                yield
            finally:
                loop.run(self.traffic.stop())
        self.bed.kubectl("delete", "isvc", self.name)

    def run(
        self, version: str, *, midway: Callable[[], None] | None = None, **env: str
    ) -> rollouts.Progress:
        """Roll out a model with these variables. `midway` is called once its first pause runs."""
        model = build_model(version, env=[{"name": k, "value": v} for k, v in env.items()])
        before = self._read_progress()
        if self.mode == "Knative":
            self._deploy(predictor={"model": model})
        else:
            canary = {"trafficPercent": 0, "predictor": {"name": "next", "model": model}}
            self._deploy(predictor={"model": build_model("v1")}, canary=[canary])

        def get_result() -> rollouts.Progress | None:
            nonlocal midway
            now = self._read_progress()
            is_new = now and (before is None or now.revision != before.revision)
            if midway and now and is_new and now.serving_since:
                midway()
                midway = None
            return now if now and is_new and now.stage in ("Succeeded", "RolledBack") else None

        try:
            result = poll.until("the rollout has ended", get_result, seconds=240, interval=1)
        except poll.WaitTimeoutError:
            pytest.fail(f"the rollout did not end: {self._read_progress()}")
        assert result
        assert midway is None
        return result

    def read_status(self, window: str = "8s") -> list[dict[str, Any]]:
        """Return the variants that `canary status` reports."""
        flags = f"-n default -ojson --window {window} --prometheus-url {monitoring.URL}"
        output = self.shell.run(f"ingressctl canary {self.name} status {flags}")
        return list(json.loads(output)["variants"])

    def _deploy(self, **spec: Any) -> None:
        second_hop.deploy(self.shell, self.name, self.mode, self.annotations, **spec)

    def _read_progress(self) -> rollouts.Progress | None:
        obj = json.loads(self.bed.kubectl("get", "isvc", self.name, "-o=json"))
        return rollouts.read_progress(obj)


class Scenarios:
    """The tests that every gateway passes. A subclass's module provides the fixture `shell`."""

    @second_hop.each_mode
    def test_only_a_good_canary_is_promoted(self, bed: Bed, shell: Terminal, mode: str) -> None:
        """The good model comes last, so it must not be blamed for its predecessors."""
        rollout = Rollout(bed, shell, mode.lower(), mode)
        with rollout.serve():
            result = rollout.run("broken", STATUS="500")
            assert (result.phase, result.step) == ("RolledBack", 1), result
            assert "gate error-rate: " in result.message
            assert "is above 0.01" in result.message

            result = rollout.run("slow", DELAY="1.5")
            assert (result.phase, result.step) == ("RolledBack", 1), result
            assert "gate p50 latency: " in result.message
            assert "is above 1s" in result.message

            result = rollout.run("good")
            assert result.phase == "Succeeded", result
            (serving,) = (item for item in rollout.read_status() if item["observed"])
            assert (serving["desired"], serving["observed"]) == (100, 100)
            assert serving["errorRate"] < SCRAPE_ERROR
            assert serving["p99Seconds"] > 0
            assert "IC7203" not in {item["code"] for item in shell.check()}
        assert not [item for item in rollout.traffic.failures if '"broken"' not in item.text]
        chart.check_controllers(bed)

    def test_a_mirrored_canary_that_rejects_requests_gets_no_share(
        self, bed: Bed, shell: Terminal
    ) -> None:
        """The gates judge shadow traffic, and a good model passes them afterwards."""
        rollout = Rollout(bed, shell, "mirrored", "Standard")
        plan = {**PLAN, "steps": [{"weight": weight, "pause": "12s"} for weight in (0, 100)]}
        with rollout.serve():
            rollout.annotations[rollouts.PLAN_ANNOTATION] = yaml.safe_dump(plan)
            rollout.annotations["ingressctl.dev/mirror"] = "next"
            result = rollout.run("rejecting", STATUS="400")
            assert (result.phase, result.step) == ("RolledBack", 1), result
            assert "gate client-error-rate: " in result.message
            result = rollout.run("good")
            assert result.phase == "Succeeded", result
        assert not rollout.traffic.failures

    @second_hop.each_mode
    def test_a_hanging_canary_is_rolled_back(self, bed: Bed, shell: Terminal, mode: str) -> None:
        """The canary never answers half of its requests, and their clients give up."""
        rollout = Rollout(bed, shell, f"hang-{mode.lower()}", mode)
        with rollout.serve():
            rollout.traffic.timeout = 2
            result = rollout.run("hanging", HANG_EVERY="2")
            assert (result.phase, result.step) == ("RolledBack", 1), result
            assert "gate error-rate: " in result.message
            assert "is above 0.01" in result.message
            rollout.traffic.timeout = TIMEOUT_SECONDS

            result = rollout.run("good")
            assert result.phase == "Succeeded", result
            (serving,) = (item for item in rollout.read_status("10m") if item["desired"])
            assert serving["errorRate"] < SCRAPE_ERROR
