"""An upgrade from the previous release on a real node fails no request and restarts no model."""

import contextlib

import pytest

from e2e import charts, terminal
from e2e.addons import chart, manifests
from e2e.bed import releases
from e2e.load.loop import BackgroundLoop
from e2e.load.traffic import Traffic
from e2e.node import workloads
from e2e.node.images import catalog
from e2e.terminal import Terminal

STANDARD = {"serving.kserve.io/deploymentMode": "Standard"}
VALUES = f"-f templates/chart/values/scale-to-zero.yaml --set image.repository={catalog.REPOSITORY}"
RATE = 25


@pytest.fixture(scope="module")
def shell(node):
    """Install the previous release as `prod`: as `ingressctl`, its service links crash it."""
    shell = Terminal(node)
    shell.run(f"""
        cd {releases.ensure_checkout(releases.PREVIOUS)}
        kubectl apply --server-side -f crds/
        kubectl apply --server-side --field-manager=ingressctl -f crds/knative/
        helm install prod templates/chart -n ingressctl --create-namespace {VALUES} \\
            --set image.tag={releases.PREVIOUS}
    """)
    chart.wait_for_release(node, seconds=workloads.SECONDS)
    manifests.expose(node, charts.NAMESPACE, "prod-ingressctl-gateway")
    node.apply(terminal.read_block("Serve a model", "yaml"))
    spec = {"predictor": workloads.build_predictor()}
    workloads.apply_and_wait(
        node,
        workloads.build_service("standard", spec, annotations=STANDARD),
        workloads.build_service("knative", spec),
    )
    workloads.wait_until_ready(node, "isvc", "iris")
    return shell


def list_model_pods(node):
    return {
        pod["metadata"]["uid"]: [
            item["restartCount"] for item in pod["status"]["containerStatuses"]
        ]
        for pod in node.list_pods()
        if "deletionTimestamp" not in pod["metadata"]
    }


@contextlib.contextmanager
def expect_no_disruption(node):
    """Send requests during the block, and fail if one fails or a model pod restarts."""
    before = list_model_pods(node)
    address = manifests.LOAD_BALANCER
    streams = (
        Traffic(address, "standard-default.example.com", ["v1"], rate=RATE),
        Traffic(
            address,
            "knative-default.example.com",
            ["v1"],
            rate=RATE,
            backend_host=workloads.post("knative-default.example.com")["host"],
        ),
    )
    with BackgroundLoop() as loop, contextlib.ExitStack() as started:
        for stream in streams:
            loop.run(stream.start())
            started.callback(lambda stream=stream: loop.run(stream.stop()))
        yield
        chart.wait_for_release(node, seconds=workloads.SECONDS)
        # A current pod is the leader once it has restored a deleted object.
        node.kubectl("delete", "hpa", "standard-predictor")
        node.kubectl("wait", "hpa", "standard-predictor", "--for=create", "--timeout=55s")
    for stream in streams:
        assert not stream.failures, "\n".join(map(str, stream.failures[:20]))
        assert stream.answered > 200
    assert list_model_pods(node) == before


def test_an_upgrade_to_the_new_defaults_disrupts_nothing(node, shell):
    with expect_no_disruption(node):
        shell.run(f"""
            kubectl apply --server-side -f crds/
            kubectl apply --server-side --field-manager=ingressctl -f crds/knative/
            helm upgrade prod templates/chart -n ingressctl {VALUES}
        """)
        chart.wait_for_release(node, seconds=workloads.SECONDS)
        # Only the second upgrade adds the registry to the names of the runtimes' images.
        shell.run(f"helm upgrade prod templates/chart -n ingressctl {VALUES}")
    assert "docker.io/kserve/" in node.kubectl("get", "clusterservingruntimes", "-o=json")
    workloads.check_pods(node)
    assert shell.check() == []


@pytest.mark.full
def test_a_rollback_and_the_documented_upgrade_fail_no_request(node, shell):
    with expect_no_disruption(node):
        shell.run("helm rollback prod 1 -n ingressctl")
    with expect_no_disruption(node):
        command = terminal.read_commands("Upgrade and uninstall")[0]
        shell.run(command.replace("upgrade ingressctl", "upgrade prod"))
