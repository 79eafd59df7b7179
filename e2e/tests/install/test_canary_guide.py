"""The guide's Standard-mode canary works as typed on the real KServe, alone and beside ingressctl.

These tests need KServe's programs and manifests; see `e2e.addons.kserve`.
"""

import json
import urllib.request
from collections import Counter

import pytest
import yaml

from e2e import canary_guide
from e2e.addons import chart, kserve, manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import kserve_cluster
from e2e.terminal import Terminal
from ingressctl.api.formats.merge_patch import apply_merge_patch

PARTS = (beds.CONTROLLERS,)
SAMPLES = 400
TOLERANCE = 13
"""Five standard deviations of a 50% share of the samples, in percent."""

GUIDE = canary_guide.read_spec()
STABLE, (CANARY,) = GUIDE["predictor"], GUIDE["canary"]
OLD, NEW = (predictor["model"]["storageUri"] for predictor in (STABLE, CANARY["predictor"]))
UNNAMED = {**GUIDE, "canary": [apply_merge_patch(CANARY, {"predictor": {"model": {"name": None}}})]}
RAISED = {**GUIDE, "canary": [{**CANARY, "trafficPercent": 50}]}
PROMOTED = {"predictor": apply_merge_patch(STABLE, {"model": {"storageUri": NEW}})}


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


@pytest.fixture(scope="module")
def shell(bed, pods):
    kserve_cluster.install(bed)
    manifests.apply(bed, [canary_guide.RUNTIME])
    return Terminal(bed)


class Service:
    """The guide's service, in a namespace of its own."""

    def __init__(self, shell, namespace):
        self._shell, self._namespace = shell, namespace
        self._host = f"iris-{namespace}.example.com"
        shell.run(f"kubectl create namespace {namespace}")

    def run(self, command):
        return self._shell.run(f"{command} -n {self._namespace}")

    def write(self, spec):
        manifest = canary_guide.build_service(spec)
        (self._shell.folder / "iris.yaml").write_text(yaml.safe_dump(manifest))

    def list_verdicts(self):
        """Return whether `check`, `preview` and both ways to apply the file reject it."""
        commands = (
            "ingressctl check",
            "ingressctl preview",
            "kubectl apply --dry-run=server",
            "kubectl apply --dry-run=server --server-side --force-conflicts",
        )
        script = f"-f iris.yaml -n {self._namespace} 2>&1 || true"
        outputs = (" ".join(self._shell.run(f"{item} {script}").split()) for item in commands)
        return ["predictor.model.name: Required value" in output for output in outputs]

    def change(self, spec, models, command="kubectl apply -f iris.yaml"):
        """Predict a spec, run the command that leads to it, and compare the served shares."""
        self.write(spec)
        if "promote" not in command:  # it takes several edits, since one would lose requests
            self.run("ingressctl check -f iris.yaml")
        predicted = self._preview()
        self.run(command)
        self.run("ingressctl wait isvc/iris --for rollout --timeout 5m")
        poll.until(
            f"{self._host} serves {models}",
            lambda: is_close(self._sample()[1], models),
            seconds=60,
            interval=2,
        )
        backends, _ = self._sample()
        assert is_close(backends, predicted), (backends, predicted)
        assert self._preview() is None

    def _preview(self):
        """Return the share of each backend, or None if the public host does not change."""
        command = "ingressctl preview -f iris.yaml -o traffic-json --exit-zero --show-all"
        for group in json.loads(self.run(command))["groups"]:
            for change in group["changes"]:
                request = change.get("request")
                if request and not request["headers"] and f"//{self._host}" in request["url"]:
                    backends = change["after"]["backends"].items()
                    return {name.partition(".")[0]: share for name, share in backends if share}
        return None

    def _sample(self):
        """Count the backends and the models that answer."""
        backends, models = Counter(), Counter()
        url = f"http://{manifests.LOAD_BALANCER}/v1/models/iris:predict"
        for _ in range(SAMPLES):
            request = urllib.request.Request(url, b"{}", {"Host": self._host})
            with urllib.request.urlopen(request, timeout=30) as response:
                body = json.load(response)
            backends[body["pod"].rsplit("-", 2)[0]] += 1
            models[body["version"]] += 1
        return backends, models


def is_close(counts, shares):
    return counts.keys() == shares.keys() and all(
        abs(100 * counts[name] / SAMPLES - share) <= TOLERANCE for name, share in shares.items()
    )


def follow_guide(service, *, needs_name):
    service.change({"predictor": STABLE}, {OLD: 100})
    service.write(UNNAMED)
    assert service.list_verdicts() == [needs_name] * 4
    service.change(GUIDE, {OLD: 80, NEW: 20})
    service.change(RAISED, {OLD: 50, NEW: 50}, "ingressctl canary iris set 50")
    service.change(PROMOTED, {NEW: 100}, "ingressctl canary iris promote blue")
    service.change(RAISED, {OLD: 50, NEW: 50})
    aborted = {**GUIDE, "canary": [{**CANARY, "trafficPercent": 0}]}
    service.change(aborted, {OLD: 100}, "ingressctl canary iris abort")


def test_the_canary_works_with_kserve_alone(shell):
    service = Service(shell, "alone")
    follow_guide(service, needs_name=True)
    service.run("kubectl delete isvc iris")


def test_the_canary_works_beside_kserve(bed, shell):
    """The take-over is not undone, so this test comes last."""
    kserve_cluster.take_over(bed)
    service = Service(shell, "beside")
    follow_guide(service, needs_name=False)

    # Flux finds drift by a server-side dry run, whose result it compares with the stored object.
    replica_sets = service.run("kubectl get replicasets -o=name")
    service.change(UNNAMED, {OLD: 80, NEW: 20})
    dry_run = "kubectl apply --server-side --force-conflicts --dry-run=server -f iris.yaml"
    stored = service.run("kubectl get isvc iris -o=jsonpath={.spec}")
    assert service.run(f"{dry_run} -o=jsonpath={{.spec}}") == stored
    assert service.run("kubectl get replicasets -o=name") == replica_sets
    chart.check_controller_logs(bed)
