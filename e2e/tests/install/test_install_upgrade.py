"""Upgrading from the previous release and rolling back fails no request and restarts no model."""

import contextlib
import json

import pytest

from e2e import charts, terminal
from e2e.addons import chart, istio, manifests
from e2e.bed import bed as beds
from e2e.bed import releases
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import Traffic
from e2e.terminal import Terminal

PARTS = (beds.CRDS, beds.CONTROLLERS)
RELEASE = releases.FIRST
HOST = "model-default.example.com"
VALUES = {
    "write": ["routes", "workloads"],
    "beside": "",
    "configuration": {"create": True},
    "knative": {"enabled": False},
    "image": {"tag": "released"},
}
ISTIO_GATEWAY = """
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: gateway, namespace: istio-system}
spec:
  selector: {istio: ingressgateway}
  servers: [{port: {name: http, number: 80, protocol: HTTP}, hosts: ["*.example.com"]}]
"""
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
def shell(bed, pods):
    charts.require_helm()
    shell = Terminal(bed)
    (shell.folder / "values.json").write_text(json.dumps(VALUES))
    shell.run("kubectl create namespace kserve")
    return shell


@pytest.fixture
def install_released(bed, shell, released):
    """Provide a function that installs the released chart and a model.

    The release is `prod`, because as `ingressctl` its service links crash it.
    """

    def install(settings):
        shell.run(f"""
            kubectl apply --server-side --force-conflicts -f {released}/crds/
            helm install prod {released}/templates/chart -n ingressctl --create-namespace \\
                -f values.json --set '{settings}'
        """)
        chart.wait_for_release(bed)
        bed.apply(MODELS)
        shell.run("kubectl wait isvc/model --for=condition=Ready --timeout=2m")

    yield install
    shell.run("""
        kubectl delete isvc/model --cascade=foreground
        helm uninstall prod -n ingressctl
    """)


def wait_for_new_leader(bed):
    """Prove that a current pod reconciles, by having it restore a deleted object."""
    bed.kubectl("delete", "hpa", "model-predictor")
    bed.kubectl("wait", "hpa", "model-predictor", "--for=create", "--timeout=55s")


def list_model_pods(bed):
    fields = (
        "{.metadata.uid} {.metadata.deletionTimestamp} {.status.containerStatuses[*].restartCount}"
    )
    return bed.kubectl("get", "pods", f"-o=jsonpath={{range .items[*]}}{fields};{{end}}")


@contextlib.contextmanager
def expect_no_disruption(bed, shell, address, *, keep_alive=True):
    """Send requests during the block, and fail if one fails or a model pod restarts."""
    shell.run(f"curl -fsS -m2 --retry 20 --retry-all-errors -H Host:{HOST} {address}")
    before = list_model_pods(bed)
    traffic = Traffic(address, HOST, ["v1"], keep_alive=keep_alive)
    with BackgroundLoop() as loop:
        loop.run(traffic.start())
        try:
            yield
            chart.wait_for_release(bed)
            wait_for_new_leader(bed)
        finally:
            loop.run(traffic.stop())
    assert not traffic.failures, "\n".join(map(str, traffic.failures[:20]))
    assert traffic.answered > 500
    assert list_model_pods(bed) == before


def upgrade(shell):
    shell.run("kubectl apply --server-side --force-conflicts -f crds/")
    command = terminal.read_commands("Upgrade the release")[0]
    shell.run(command.replace("upgrade ingressctl", "upgrade prod"))


def test_with_the_envoy_gateway(bed, shell, install_released):
    install_released("providers={envoy},provider=envoy,gateway.enabled=true")
    address = manifests.expose(bed, charts.NAMESPACE, "prod-ingressctl-gateway")
    # The released gateway pods exit without closing keep-alive connections first.
    with expect_no_disruption(bed, shell, address, keep_alive=False):
        upgrade(shell)
    chart.check_controllers(bed)
    assert shell.check() == []
    with expect_no_disruption(bed, shell, address):
        shell.run("helm rollback prod -n ingressctl")


@pytest.mark.soak
def test_on_istio_while_enabling_the_webhooks(bed, shell, install_released):
    address = istio.install(bed)
    bed.apply(ISTIO_GATEWAY)
    install_released("providers={istio},provider=istio")
    with expect_no_disruption(bed, shell, address):
        upgrade(shell)
    chart.check_controllers(bed)
    assert shell.check() == []
    with expect_no_disruption(bed, shell, address):
        shell.run("helm rollback prod -n ingressctl")
