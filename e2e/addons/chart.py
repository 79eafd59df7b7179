"""Install this project's chart, so that the controller and gateway run as its own Deployments."""

import json
import urllib.request
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from e2e import charts, controllers
from e2e.addons import manifests
from e2e.bed import helm, poll
from e2e.bed.bed import Bed


def install(bed: Bed, values: Mapping[str, Any], namespace: str = charts.NAMESPACE) -> None:
    """Apply a release and wait for its pods. Call `charts.make_namespaces` first."""
    manifests.apply(bed, render(values, namespace))
    manifests.wait_for_deployments(bed, namespace)


def render(values: Mapping[str, Any], namespace: str = charts.NAMESPACE) -> list[manifests.Object]:
    """Return the objects of a release."""
    text = json.dumps(helm.template(values, namespace=namespace), default=str)
    # Pods share the host's files, so a volume at /tmp could hide this checkout.
    return list(json.loads(text.replace("/tmp", "/var/tmp")))


def check_controllers(bed: Bed) -> None:
    """Fail if a controller pod restarted, logged a traceback or was denied a request."""
    selector = "--selector=app.kubernetes.io/component=controller"
    pods = json.loads(bed.kubectl("get", "pods", "-n", charts.NAMESPACE, selector, "-o=json"))
    assert pods["items"], "no controller pod is running"
    for pod in pods["items"]:
        name, status = pod["metadata"]["name"], pod["status"]
        path = bed.logs / "pods" / f"{charts.NAMESPACE}-{name}-controller.log"
        assert not status["containerStatuses"][0]["restartCount"], f"{name} restarted; see {path}"
        _check_log(path)
        check_permissions(pod, log=path)


def check_controller_logs(bed: Bed) -> None:
    """Fail if any controller pod has logged a traceback, including those that were replaced."""
    for path in (bed.logs / "pods").glob("ingressctl-*-controller.log"):
        _check_log(path)


def _check_log(path: Path) -> None:
    lines = [line for line in path.read_text().splitlines() if "Traceback" in line]
    assert not lines, f"{path} has a traceback: {lines[0]}"


def check_permissions(pod: Mapping[str, Any], *, log: Path) -> None:
    """Fail if a controller pod's metrics show a denied request."""
    url = f"http://{pod['status']['podIP']}:9090/metrics"
    with urllib.request.urlopen(url, timeout=30) as metrics:
        denied = controllers.DENIED_REQUESTS.search(metrics.read().decode())
    assert not denied, f"the chart's roles lack a permission: {denied[0]}; see {log}"


def wait_for_release(bed: Bed, *, seconds: float = 120) -> None:
    """Wait until the release has rolled out, then up to `seconds` for its previous pods to exit."""
    manifests.wait_for_deployments(bed, charts.NAMESPACE)

    def list_terminating() -> set[str]:
        names = "-o=jsonpath={.items[?(@.metadata.deletionTimestamp)].metadata.name}"
        return set(bed.kubectl("get", "pods", "-n", charts.NAMESPACE, names).split())

    previous = list_terminating()  # not those of a rollout that another thread starts later
    poll.until(
        "the previous pods have exited",
        lambda: not previous or previous.isdisjoint(list_terminating()),
        seconds=seconds,
        interval=poll.KUBECTL_INTERVAL,
    )
