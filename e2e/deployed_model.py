"""The chart and a model as a deployer's tests commit them, and checks of what then serves."""

import json
import shutil
from pathlib import Path
from typing import Any

from e2e import terminal
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.mesh import scenarios

PAGE = terminal.ROOT / "docs" / "guides" / "deployers.md"
CHART = "templates/chart"


def copy_project(folder: Path) -> None:
    """Copy this checkout's CRDs and chart into a repository."""
    for name in ("crds", CHART):
        shutil.copytree(terminal.ROOT / name, folder / name)
    # A volume at /tmp could hide this checkout from the simulated pods.
    for path in (folder / CHART / "templates").rglob("*.*"):
        path.write_text(path.read_text().replace("/tmp", "/var/tmp"))


def build_predictor(version: str, **fields: Any) -> dict[str, Any]:
    """Return a predictor that answers with this version."""
    return {"model": scenarios.build_model(version, **fields)}


def build_service(**spec: Any) -> dict[str, Any]:
    """Return the service `iris`, which serves v1."""
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "iris"},
        "spec": {"predictor": build_predictor("v1"), **spec},
    }


def build_canary(percent: int) -> dict[str, Any]:
    """Return that service with v2 as its canary."""
    predictor = {"name": "next", **build_predictor("v2")}
    return build_service(canary=[{"trafficPercent": percent, "predictor": predictor}])


def build_invalid_service() -> dict[str, Any]:
    """Return a service whose canaries ask for 120%, which only the webhook can refuse."""
    canaries = [
        {"trafficPercent": 60, "predictor": {"name": name, **build_predictor("v2")}}
        for name in ("next", "other")
    ]
    return build_service(canary=canaries)


def build_marker(name: str) -> dict[str, Any]:
    """Return the ConfigMap `old` or `new`, which shows whether the rest of a commit was applied."""
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}


def list_markers(bed: Bed, namespace: str) -> set[str]:
    """Return the markers that exist."""
    names = bed.kubectl("get", "configmaps", "-n", namespace, "-o=jsonpath={..metadata.name}")
    return {"old", "new"}.intersection(names.split())


def list_stable_pods(bed: Bed, namespace: str) -> str:
    """Return the names of the pods that serve v1."""
    selector = "--selector=app=isvc.iris-predictor"
    names = bed.kubectl("get", "pods", "-n", namespace, selector, "-o=name")
    assert names
    return names


def wait_for_versions(namespace: str, *expected: str) -> None:
    """Wait until exactly these versions answer at the public host. No request may fail."""

    def is_served() -> bool:
        responses = [scenarios.fetch(f"iris-{namespace}.example.com") for _ in range(30)]
        assert {status for status, _ in responses} == {200}
        return {json.loads(text)["version"] for _, text in responses} == set(expected)

    poll.until(f"the versions {expected}", is_served, seconds=120, interval=1)
