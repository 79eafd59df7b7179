"""A team's commits under one rollout plan on the real KServe, with requests throughout."""

import json
import shlex
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest

from e2e.addons import manifests
from e2e.bed import poll
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import ANY_HOST, BODY, PATH, Traffic
from e2e.mesh import scenarios
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.refs import is_terminating
from ingressctl.core.status import conditions

RATE = 15
SAMPLE = 45
PLAN = {
    "compare": {
        "configMap": "requests",
        "ignoreFields": ["pod", "host", "peer", "headers", "in_flight", "version"],
    },
    "steps": [{"weight": 10, "pause": "2s"}, {"weight": 50, "pause": "5s"}, {"weight": 100}],
    "interval": "2s",
}
CONTROLLER = "-n rollouts deployment/ingressctl"
STOP_CONTROLLER = f"kubectl scale {CONTROLLER} --replicas=0; kubectl delete pods -n rollouts --all"
START_CONTROLLER = f"""
kubectl scale {CONTROLLER} --replicas=1
kubectl rollout status {CONTROLLER} --timeout=5m
"""


class Team:
    """Edits one service. A version whose name starts with "bad" gives other answers.

    One that starts with "failing" fails 30% of its requests.
    """

    def __init__(
        self, commands: Terminal, namespace: str, host: str = "iris-{}.example.com"
    ) -> None:
        self._commands, self.namespace = commands, namespace
        self.serving, self.plan = "v1", PLAN
        self.failing: list[str] = []
        self.fields: dict[str, Any] = {}
        """Further fields of the predictor."""
        self.annotations: dict[str, str] = {}
        self.timeout_seconds = 300
        """The longest wait for a stage of the rollout."""
        host = host.format(namespace)
        self.traffic = Traffic(
            manifests.LOAD_BALANCER, host, [self.serving], rate=RATE, backend_host=ANY_HOST
        )

    @contextmanager
    def serve(self, *, may_be_down: bool = False) -> Iterator[None]:
        """Create the service, and send requests of which none may fail or reach another version.

        If it `may_be_down`, a request may also get no response from any model.
        """
        rows = "\n".join(json.dumps({"instances": [row]}) for row in range(20))
        self._commands.run(f"kubectl create namespace {self.namespace}")
        self.kubectl(f"create configmap requests --from-literal=rows.jsonl={shlex.quote(rows)}")
        self.commit(self.serving)
        self.kubectl("wait isvc/iris --for=condition=Ready --timeout=5m")
        self._wait("the plan's start", self._is_steered)
        # KServe reports Ready before the gateway has loaded its route, with or without a plan.
        host = self.traffic.host
        poll.until("the route", lambda: scenarios.fetch(host, PATH, BODY)[0] == 200, seconds=60)
        with BackgroundLoop() as loop:
            loop.run(self.traffic.start())
            try:
                yield
            finally:
                loop.run(self.traffic.stop())
        print(f"{self.traffic.sent} requests, {len(self.traffic.failures)} failed")
        expected = [f'"{version}"' for version in self.failing]
        failures = [item for item in self.traffic.failures if not may_be_down or "bad" in item.text]
        assert all(any(name in item.text for name in expected) for item in failures), failures

    def kubectl(self, arguments: str) -> str:
        """Run kubectl in the team's namespace, and return its output."""
        return self._commands.run(f"kubectl -n {self.namespace} {arguments}")

    def read(self) -> dict[str, Any]:
        """Return the stored service."""
        return dict(json.loads(self.kubectl("get isvc iris -o=json")))

    def count_pods(self) -> Counter[str]:
        """Count each version's pods that are ready and not terminating."""
        pods = json.loads(self.kubectl("get pods -o=json"))["items"]
        return Counter(
            variable["value"]
            for pod in pods
            if _is_serving(pod)
            for variable in pod["spec"]["containers"][0]["env"]
            if variable["name"] == "VERSION"
        )

    def wait_for_pods(self, expected: dict[str, int], *, fewest: int = 0) -> None:
        """Wait for exactly these ready pods. Their total must not fall below `fewest` meanwhile."""

        def has_pods() -> bool:
            pods = self.count_pods()
            assert pods.total() >= fewest, f"only {pods} are ready"
            return pods == expected

        poll.until(f"the pods {expected}", has_pods, seconds=self.timeout_seconds, interval=1)

    def commit(self, version: str) -> None:
        """Apply the manifest of a version."""
        annotations = {rollouts.PLAN_ANNOTATION: json.dumps(self.plan), **self.annotations}
        manifest = {
            "apiVersion": "serving.kserve.io/v1beta1",
            "kind": "InferenceService",
            "metadata": {"name": "iris", "annotations": annotations},
            "spec": self._build_spec(version),
        }
        self.apply(manifest)

    def apply(self, manifest: dict[str, Any]) -> None:
        """Bring a manifest into the cluster."""
        self.kubectl(f"apply -f - <<< {shlex.quote(json.dumps(manifest))}")

    def ship(self, version: str, midway: Callable[[], object] | None = None) -> None:
        """Commit a good model, and call `midway` while it has half of the traffic."""
        self.traffic.versions |= {version}
        self.commit(version)
        if midway:
            self.wait_for("Serving", 50)
            midway()
        self.wait_for("Succeeded", 100)
        self.expect_only(version)

    def ship_bad(self, version: str) -> None:
        """Commit a model that must be rolled back without any request."""
        self.commit(version)
        self.wait_for("RolledBack", 0)
        self.expect_only(self.serving)

    def ship_failing(self, version: str) -> None:
        """Commit a model that the gates must roll back. Only its own requests may fail."""
        self.traffic.versions |= {version}
        self.commit(version)
        self.wait_for("RolledBack", 0)
        self.expect_only(self.serving)
        self.failing.append(version)

    def restart_controller(self) -> None:
        """Stop the controller, and start another."""
        self._commands.run(STOP_CONTROLLER + START_CONTROLLER)

    def expect_only(self, version: str) -> None:
        """Wait until only this version answers. From then on, any other one is a failure."""
        self.serving = version

        def is_only_version() -> bool:
            numbers = self.traffic.list_next(SAMPLE)
            poll.until("responses", lambda: self.traffic.have_ended(numbers), seconds=120)
            return set(self.traffic.count_versions(numbers)) == {version}

        poll.until(f"only {version} answers", is_only_version, seconds=180)
        self.traffic.versions = frozenset({version})

    def wait_for(self, stage: rollouts.Stage, share: int) -> None:
        """Wait until the rollout of the last commit has this stage and share."""

        def is_reported(obj: dict[str, Any]) -> bool:
            progress = self._read_current_progress(obj)
            return progress is not None and (progress.stage, progress.share) == (stage, share)

        self._wait(f"{stage} at {share}%", is_reported)

    def _wait(self, what: str, condition: Callable[[dict[str, Any]], bool]) -> None:
        try:
            poll.until(
                what, lambda: condition(self.read()), seconds=self.timeout_seconds, interval=1
            )
        except poll.WaitTimeoutError:
            pytest.fail(f"timed out waiting for {what}: {rollouts.read_progress(self.read())}")

    def _is_steered(self, obj: dict[str, Any]) -> bool:
        return bool(rollout_pins.get_pinned(obj, "predictor"))

    def _read_current_progress(self, obj: dict[str, Any]) -> rollouts.Progress | None:
        return rollout_pins.read_current_progress(obj, "predictor")

    def _build_spec(self, version: str) -> dict[str, Any]:
        return {"predictor": self._build_predictor(version)}

    def _build_predictor(self, version: str) -> dict[str, Any]:
        env = [{"name": "VERSION", "value": version}]
        if version.startswith("bad"):
            env.append({"name": "NAMESPACE", "value": "wrong"})
        if version.startswith("failing"):
            env.append({"name": "FAIL_PERCENT", "value": "30"})
        model = {"modelFormat": {"name": "echo"}, "storageUri": f"gs://iris/{version}", "env": env}
        return {"model": model, **self.fields}


def _is_serving(pod: dict[str, Any]) -> bool:
    is_ready = conditions.get_status(pod["status"], "Ready") == "True"
    return is_ready and not is_terminating(pod)
