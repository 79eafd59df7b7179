"""Run Prometheus beside a cluster, configured from its monitors and rules.

The Prometheus Operator's CRDs validate those objects. The operator itself does not run, so this
module gives each target the labels that it would.
"""

import asyncio
import contextlib
import json
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from e2e.addons import manifests
from e2e.bed import go_modules, poll
from e2e.bed.bed import Bed
from e2e.pods.network import addresses
from ingressctl.cluster.rollouts import prometheus
from tests.prometheus import serve_config

ADDRESS = f"{addresses.HOST}:9099"
URL = f"http://{ADDRESS}"
FLAGS = f"--set prometheusUrl={URL},serviceMonitor.enabled=true,podMonitor.enabled=true"

_KINDS = ("servicemonitors", "podmonitors", "prometheusrules")


def add_crds(bed: Bed) -> None:
    """Install the CRDs of monitors and rules."""
    files = (f"example/prometheus-operator-crd/*_{kind}.yaml" for kind in _KINDS)
    manifests.apply(bed, go_modules.load_manifests(go_modules.PROMETHEUS_OPERATOR, *files))
    bed.kubectl("wait", "crd", "--all", "--for=condition=Established")


@contextlib.contextmanager
def run(bed: Bed, address: str = ADDRESS, *, alert_delay: str = "") -> Iterator[None]:
    """Scrape the current pods and evaluate the rules every second, listening at `address`.

    `alert_delay` replaces the time for which each alert is pending.
    """
    folder = Path(tempfile.mkdtemp(prefix="prometheus-", dir=bed.folder))
    groups = [group for obj in _list(bed, "prometheusrules") for group in obj["spec"]["groups"]]
    for rule in (rule for group in groups for rule in group["rules"]) if alert_delay else ():
        rule["for"] = alert_delay
    (folder / "rules.json").write_text(json.dumps({"groups": groups}))
    jobs = [*_list_service_jobs(bed), *_list_pod_jobs(bed)]
    config = {
        "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
        "rule_files": ["rules.json"],
        "scrape_configs": jobs,
    }
    with serve_config(folder, config, address):
        count = sum(len(job["static_configs"]) for job in jobs)
        poll.until(
            "every target is up", lambda: len(query("up == 1", address)) == count, seconds=60
        )
        yield


def query(expression: str, address: str = ADDRESS) -> list[prometheus.Sample]:
    """Evaluate PromQL."""
    return asyncio.run(prometheus.query(f"http://{address}", expression, timeout=30))


def _list(bed: Bed, kind: str, *flags: str) -> list[Any]:
    return list(json.loads(bed.kubectl("get", kind, *(flags or ("-A",)), "-o=json"))["items"])


def _select(bed: Bed, kind: str, owner: Any, labels: Mapping[str, str]) -> list[Any]:
    selector = ",".join(f"{key}={value}" for key, value in labels.items())
    return _list(bed, kind, "-n", owner["metadata"]["namespace"], "-l", selector)


def _list_service_jobs(bed: Bed) -> Iterator[dict[str, Any]]:
    for monitor in _list(bed, "servicemonitors"):
        (endpoint,) = monitor["spec"]["endpoints"]
        targets = [
            _build_target(pod, port["targetPort"], service["metadata"]["name"])
            for service in _select(bed, "services", monitor, _get_selector(monitor))
            for port in service["spec"]["ports"]
            if port.get("name") == endpoint["port"]
            for pod in _select(bed, "pods", service, service["spec"]["selector"])
        ]
        yield _build_job(monitor, endpoint, targets)


def _list_pod_jobs(bed: Bed) -> Iterator[dict[str, Any]]:
    for monitor in _list(bed, "podmonitors"):
        (endpoint,) = monitor["spec"]["podMetricsEndpoints"]
        job = "{namespace}/{name}".format_map(monitor["metadata"])
        pods = _select(bed, "pods", monitor, _get_selector(monitor))
        targets = [_build_target(pod, endpoint["port"], job) for pod in pods]
        yield _build_job(monitor, endpoint, targets)


def _get_selector(monitor: Any) -> Any:
    return monitor["spec"]["selector"]["matchLabels"]


def _build_target(pod: Any, port: str, job: str) -> dict[str, Any]:
    ports = (port for container in pod["spec"]["containers"] for port in container.get("ports", ()))
    (number,) = (item["containerPort"] for item in ports if item.get("name") == port)
    labels = {"job": job, "namespace": pod["metadata"]["namespace"], "pod": pod["metadata"]["name"]}
    return {"targets": [f"{pod['status']['podIP']}:{number}"], "labels": labels}


def _build_job(monitor: Any, endpoint: Any, targets: list[Any]) -> dict[str, Any]:
    name = f"{monitor['kind']}/{monitor['metadata']['name']}"
    assert targets, f"{name} selects no pod"
    return {
        "job_name": name,
        "metrics_path": endpoint["path"],
        "params": endpoint.get("params", {}),
        "static_configs": targets,
    }
