"""Progressive rollouts under load, gated on Envoy's metrics with the example's gates."""

import json
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml

from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.load import runs, service, traffic_paths
from e2e.load.crash_proxy import CrashProxy
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import Traffic
from ingressctl.api.kserve import rollouts
from ingressctl.core.status import conditions
from tests.prometheus import running_prometheus

EXAMPLE = Path(__file__).parents[3] / "examples/controller/rollout.yaml"
DOMAIN = runs.DOMAINS[0]


class Scenario:
    """One service under load. With `kill`, the controller dies whenever it stores a new step."""

    def __init__(self, bed, name, address, kill):
        self.bed, self.name = bed, name
        self.traffic = Traffic(address, service.format_host(name, DOMAIN), ["v1", "v2"])
        self.status, self.progress, self.weights, self.supervisor = {}, None, [], None
        self.proxy = CrashProxy(
            bed,
            lambda _: kill and len(self.proxy.killed) < len(self.weights),
            before=True,
            on_write=self.observe_write,
        )

    def observe_write(self, path, obj):
        if path.endswith(f"/inferenceservices/{self.name}/status"):
            self.status, self.progress = obj["status"], rollouts.read_progress(obj)
            if self.progress and self.weights[-1:] != [self.progress.weight]:
                self.weights.append(self.progress.weight)

    def wait(self, what, condition):
        try:
            poll.until(what, condition, seconds=120, watch=self.supervisor.restart_if_killed)
        except poll.WaitTimeoutError:
            pytest.fail(f"timed out waiting for {what}: {self.status}")

    def apply(self, canary=None, plan=None):
        obj = service.build_service(self.name, service.build_predictor("v1", drain=0), canary)
        if plan:
            obj["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = yaml.safe_dump(plan)
        self.bed.apply(yaml.safe_dump(obj))

    def roll_out(self, status_code):
        canary = service.build_predictor("v2", drain=0, name="next")
        canary["containers"][0]["env"].append({"name": "STATUS", "value": str(status_code)})
        annotations = yaml.safe_load(EXAMPLE.read_text())["metadata"]["annotations"]
        plan = yaml.safe_load(annotations[rollouts.PLAN_ANNOTATION])
        steps = [{**step, "pause": "2s"} for step in plan["steps"]]
        self.apply(canary, {**plan, "steps": steps, "interval": "1s", "inconclusiveLimit": 60})
        self.wait("the result", lambda: self.progress and self.progress.phase != "Progressing")

    def serves_only(self, version):
        numbers, failed = self.traffic.list_next(200), len(self.traffic.failures)
        self.wait("requests", lambda: self.traffic.have_ended(numbers))
        versions = set(self.traffic.count_versions(numbers))
        return versions == {version} and len(self.traffic.failures) == failed

    def get(self, *args):
        return json.loads(self.bed.kubectl("get", *args, "-n", service.NAMESPACE, "-o=json"))


@pytest.fixture(scope="module")
def bed(make_bed):
    bed = make_bed((beds.CRDS, beds.CONTROLLERS))
    runs.prepare(bed)
    bed.apply(yaml.safe_dump(service.build_config(DOMAIN)))
    return bed


@pytest.fixture(scope="module")
def under_load(bed, pods, tmp_path_factory):
    path = traffic_paths.create_envoy_path(bed)

    @contextmanager
    def start(name, *, kill):
        scenario = Scenario(bed, name, path.address, kill)
        with runner.supervise(scenario.proxy, name, f"--prometheus-url={url}") as supervisor:
            scenario.supervisor = supervisor
            path.begin()
            scenario.apply()
            scenario.wait(
                "Ready", lambda: conditions.get_status(scenario.status, "Ready") == "True"
            )
            loop.run(scenario.traffic.start())
            try:
                yield scenario
            finally:
                loop.run(scenario.traffic.stop())

    folder = tmp_path_factory.mktemp("prometheus")
    with running_prometheus(folder, path.metrics_address) as url, BackgroundLoop() as loop:
        runner = runs.RolloutRunner(bed, loop, path, runs.RolloutTiming())
        yield start


def test_rollout_survives_a_controller_kill_at_each_step(under_load):
    with under_load("good", kill=True) as scenario:
        scenario.roll_out(200)
        assert scenario.progress.phase == "Succeeded", scenario.progress
        assert scenario.serves_only("v2")
    assert scenario.weights == [0, 10, 50, 100]
    assert len(scenario.proxy.killed) == 4
    assert scenario.traffic.failures == []
    assert scenario.traffic.sent == scenario.traffic.answered
    assert scenario.get("isvc", "good")["metadata"]["generation"] == 2
    replica_sets = scenario.get("replicasets", "-l", "serving.kserve.io/inferenceservice=good")
    assert len(replica_sets["items"]) == 2


def test_canary_that_responds_with_500_is_rolled_back(under_load):
    with under_load("bad", kill=False) as scenario:
        scenario.roll_out(500)
        assert scenario.progress.phase == "RolledBack"
        assert "gate error-rate: 1 is above 0.01" in scenario.progress.message
        assert "requests failed; the stable version had 0 of" in scenario.progress.message
        scenario.wait("recovery", lambda: scenario.serves_only("v1"))
        selector = "--field-selector=reason=RolloutRolledBack"
        scenario.wait("the Event", lambda: scenario.get("events", selector)["items"])
    assert scenario.weights == [0, 10, 0]
    assert {failure.text[:3] for failure in scenario.traffic.failures} == {"500"}
