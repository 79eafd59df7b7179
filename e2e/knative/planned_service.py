"""An InferenceService with a rollout plan on the real Knative, for which the test plays KServe."""

import contextlib
import functools
import itertools
import json
import sys
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from e2e import stub
from e2e.addons import manifests
from e2e.addons.manifests import Object
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.knative import client
from e2e.knative.client import NAMESPACE
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.knative import keys
from ingressctl.api.kserve import rollout_holds, rollouts, route_labels
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic

PLAN = "steps: [{weight: 50, pause: 1h}, {weight: 100}]"
SAMPLE = 40
ROUTE = "routes.serving.knative.dev"

_NUMBERS = itertools.count(1)


class PlannedService:
    """KServe's part is played only in `reconcile`, so it is as if down at all other times."""

    def __init__(self, bed: Bed, gateway: str, name: str) -> None:
        self._bed, self._gateway = bed, gateway
        self.name, self.predictor = name, f"{name}-predictor"

    def read(self) -> Object:
        """Return the stored InferenceService."""
        return dict(client.get(self._bed, "isvc", self.name))

    def commit(self, version: str) -> None:
        """Apply a model, and have KServe act on it."""
        manifests.apply(self._bed, [self.build(version)])
        self.reconcile()

    def build(self, version: str) -> Object:
        """Return the manifest of a model, which starts unless `kill_canary` was called for it."""
        marker = self._bed.folder / f"{self.name}-{version}.dead"
        script = f"test ! -e {marker} && exec {sys.executable} -m e2e.pods.images.echo"
        container = client.build_container(
            version, name="kserve-container", command=["sh", "-c", script]
        )
        annotations = {
            "serving.kserve.io/deploymentMode": "Knative",
            rollouts.PLAN_ANNOTATION: PLAN,
        }
        return {
            "apiVersion": "serving.kserve.io/v1beta1",
            "kind": "InferenceService",
            "metadata": {"name": self.name, "namespace": NAMESPACE, "annotations": annotations},
            "spec": {"predictor": {"containers": [container]}},
        }

    def reconcile(self) -> None:
        """Write the Knative Service as KServe does, and copy its latest revisions to the status."""
        obj = self.read()
        spec, percent = obj["spec"]["predictor"], rollout_holds.get_percent(obj, "predictor")
        stable = get_text(obj, "status", "components", "predictor", rollout_pins.STABLE_FIELD)
        labels = {route_labels.SERVICE_LABEL: self.name, "component": "predictor"}
        annotations = {**client.ONE_POD, **get_mapping(spec, "annotations")}
        template = {
            "metadata": {"labels": labels, "annotations": annotations},
            "spec": {"containers": spec["containers"]},
        }
        traffic = knative_traffic.build_targets(percent, stable, {})
        service = {
            "apiVersion": "serving.knative.dev/v1",
            "kind": "Service",
            "metadata": {"name": self.predictor, "namespace": NAMESPACE, "labels": labels},
            "spec": {"template": template, "traffic": traffic},
        }
        manifests.apply(self._bed, [service])
        status = get_mapping(client.get(self._bed, "ksvc", self.predictor), "status")
        fields = ("latestCreatedRevision", "latestReadyRevision")
        self.set_status(**{field: status.get(f"{field}Name") for field in fields})

    def set_status(self, **fields: Any) -> None:
        """Set fields of the predictor's status."""
        patch = json.dumps({"status": {"components": {"predictor": fields}}})
        target = ("isvc", self.name, "-n", NAMESPACE, "--subresource=status")
        self._bed.kubectl("patch", *target, "--type=merge", "-p", patch)

    def kill_canary(self, version: str) -> None:
        """Crash the latest revision's model, and keep it from starting again."""
        (self._bed.folder / f"{self.name}-{version}.dead").touch()
        latest = client.get(self._bed, "ksvc", self.predictor)["status"]["latestReadyRevisionName"]
        (pod,) = client.get(self._bed, "pods", f"-l={keys.REVISION}={latest}")["items"]
        stub.fetch(f"{pod['status']['podIP']}:8080", "/exit", host=latest)

    def wait_for(self, stage: rollouts.Stage, share: int) -> None:
        """Wait until the controller reports this of the current spec's revision."""

        def is_reported() -> bool:
            progress = rollout_pins.read_current_progress(self.read(), "predictor")
            if progress is None or not progress.model:
                return False
            return (progress.stage, progress.share) == (stage, share)

        self._wait(f"{stage} at {share}%", is_reported)

    def sample(self) -> set[str]:
        """Return the versions that answer some requests, with "failed" for an error."""
        responses = (stub.fetch(self._gateway, "/", host=self._host) for _ in range(SAMPLE))
        return {response.get("version", "failed") for response in responses}

    def wait_for_versions(self, *versions: str, never: str = "") -> None:
        """Wait until exactly these versions answer, and fail if the version `never` does."""

        def is_served() -> bool:
            found = self.sample()
            assert never not in found, f"version {never} answered"
            return found == set(versions)

        self._wait(f"the versions {versions}", is_served)

    @functools.cached_property
    def _host(self) -> str:
        url: str = client.get(self._bed, "ksvc", self.predictor)["status"]["url"]
        return url.removeprefix("http://")

    def _wait(self, what: str, condition: Callable[[], bool]) -> None:
        try:
            poll.until(what, condition, seconds=client.SECONDS, interval=0.5)
        except poll.WaitTimeoutError:
            route = client.get(self._bed, ROUTE, self.predictor)
            pytest.fail(f"timed out waiting for {what}: {self.read().get('status')}\n{route}")


@contextlib.contextmanager
def serve_canary(bed: Bed) -> Iterator[PlannedService]:
    """Create a service whose version `two` has half of the traffic, and delete it afterwards."""
    service = PlannedService(bed, manifests.LOAD_BALANCER, f"iris-{next(_NUMBERS)}")
    service.commit("one")
    client.wait_until("the pin", lambda: rollout_pins.get_pinned(service.read(), "predictor"))
    service.set_status(latestRolledoutRevision=f"{service.predictor}-00001")
    start_canary(service, "two", stable="one")
    yield service
    bed.kubectl("delete", f"isvc/{service.name}", f"ksvc/{service.predictor}", "-n", NAMESPACE)


def start_canary(service: PlannedService, version: str, *, stable: str) -> None:
    """Commit a version, and wait until it shares the traffic with the stable one."""
    service.commit(version)
    service.wait_for("Serving", 50)
    service.wait_for_versions(stable, version)
    service.reconcile()
