"""Upgrading from the previous release and rolling back fails no request and restarts no model."""

from __future__ import annotations

import json
import subprocess
import sys
import tomllib

import pytest

from e2e import charts, terminal
from e2e.addons import chart, manifests
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import Traffic
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)
HOST = "model-default.example.com"
RELEASED = "5e5c837"
VALUES = {
    "providers": ["envoy"],
    "provider": "envoy",
    "write": ["routes", "workloads"],
    "beside": "",
    "configuration": {"create": True},
    "knative": {"enabled": False},
    "gateway": {"enabled": True},
    "image": {"tag": "released"},
}
MODELS = """
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata: {name: echo}
spec:
  supportedModelFormats: [{name: sklearn, autoSelect: true}]
  containers: [{name: kserve-container, image: echo, env: [{name: VERSION, value: v1}]}]
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: model, namespace: default}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: "s3://models/iris"}
"""


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    """Extract the released commit, with the metadata that declares its providers."""
    folder = tmp_path_factory.mktemp("released")
    command = ["git", "archive", RELEASED, "ingressctl", "templates", "crds", "pyproject.toml"]
    archive = subprocess.run(command, cwd=terminal.ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"commit {RELEASED} is not in this checkout")
    subprocess.run(["tar", "-x"], cwd=folder, input=archive.stdout, check=True)
    project = tomllib.loads((folder / "pyproject.toml").read_text())["project"]
    providers = project["entry-points"]["ingressctl.providers"]
    metadata = folder / "ingressctl-0.1.0.dist-info"
    metadata.mkdir()
    (metadata / "METADATA").write_text("Metadata-Version: 2.1\nName: ingressctl\nVersion: 0.1.0\n")
    lines = (f"{name} = {target}" for name, target in providers.items())
    (metadata / "entry_points.txt").write_text("\n".join(["[ingressctl.providers]", *lines]))
    return folder


@pytest.fixture(scope="module")
def images(released):
    program = [sys.executable, "-m", "ingressctl"]
    return {"ingressctl:released": ["env", f"PYTHONPATH={released}", *program]}


@pytest.fixture(scope="module")
def shell(bed, pods, released):
    charts.require_helm()
    shell = Terminal(bed)
    (shell.folder / "values.json").write_text(json.dumps(VALUES))
    shell.run(f"""
        kubectl apply --server-side -f {released}/crds/
        kubectl create namespace kserve
        helm install ingressctl {released}/templates/chart -n ingressctl \\
            --create-namespace -f values.json
    """)
    wait_for_release(bed)
    bed.apply(MODELS)
    shell.run("kubectl wait isvc/model --for=condition=Ready --timeout=2m")
    return shell


def wait_for_release(bed):
    """Wait until the release has rolled out and its previous pods have exited."""
    manifests.wait_for_deployments(bed, charts.NAMESPACE)
    terminating = "-o=jsonpath={.items[*].metadata.deletionTimestamp}"
    poll.until(
        "the previous pods have exited",
        lambda: not bed.kubectl("get", "pods", "-n", charts.NAMESPACE, terminating),
        seconds=120,
        interval=poll.KUBECTL_INTERVAL,
    )


def wait_for_new_leader(bed):
    """Prove that a current pod reconciles, by having it restore a deleted object."""
    bed.kubectl("delete", "hpa", "model-predictor")
    bed.kubectl("wait", "hpa", "model-predictor", "--for=create", "--timeout=55s")


def list_model_pods(bed):
    fields = (
        "{.metadata.uid} {.metadata.deletionTimestamp} {.status.containerStatuses[*].restartCount}"
    )
    return bed.kubectl("get", "pods", f"-o=jsonpath={{range .items[*]}}{fields};{{end}}")


def test_upgrade_and_rollback_under_load(bed, shell):
    address = manifests.expose(bed, charts.NAMESPACE, "ingressctl-gateway")
    shell.run(f"curl -fsS -m2 --retry 20 --retry-all-errors -H Host:{HOST} {address}")
    before = list_model_pods(bed)
    traffic = Traffic(address, HOST, ["v1"])
    upgrade, _ = terminal.read_commands("Upgrade and uninstall")
    with BackgroundLoop() as loop:
        loop.run(traffic.start())
        shell.run(f"kubectl apply --server-side -f crds/\n{upgrade}")
        wait_for_release(bed)
        wait_for_new_leader(bed)
        chart.check_controllers(bed)
        codes = [finding["code"] for finding in shell.check()]
        assert codes == ["IC5714"], "only the pod webhook, which stays off, is missing"
        shell.run("helm rollback ingressctl -n ingressctl")
        wait_for_release(bed)
        wait_for_new_leader(bed)
        loop.run(traffic.stop())
    assert not traffic.failures, "\n".join(map(str, traffic.failures[:20]))
    assert traffic.answered > 1000
    assert list_model_pods(bed) == before
