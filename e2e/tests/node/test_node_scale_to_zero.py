"""The Scale to zero guide works as written on a real node, in a cluster with its own DNS domain."""

import re

import pytest

from e2e import charts, comparison_gate, terminal
from e2e.addons import chart, manifests
from e2e.bed import poll
from e2e.node import crashing_canary, workloads
from e2e.node.images import catalog
from e2e.terminal import SCALE_TO_ZERO, Terminal

CLUSTER_DOMAIN = "corp.internal"
INSTANCES = '{"instances": [[6.8, 2.8, 4.8, 1.4]]}'


@pytest.fixture(scope="module")
def shell(node):
    shell = Terminal(node)
    shell.run(terminal.read_commands("Install", SCALE_TO_ZERO)[0])
    manifests.expose(node, charts.NAMESPACE, "ingressctl-gateway")
    return shell


def read_image(node, revision):
    field = "-o=jsonpath={.spec.template.spec.containers[0].image}"
    return node.kubectl("get", "deployment", f"{revision}-deployment", field)


def test_the_first_service_wakes_from_zero_over_https(node, shell):
    manifest = terminal.read_block("A first service", "yaml", SCALE_TO_ZERO)
    (shell.folder / "hello.yaml").write_text(manifest)
    script, greeting = terminal.read_commands("A first service", SCALE_TO_ZERO)
    assert shell.run(script).splitlines()[-1] == greeting
    assert "https://hello-default.example.com" in shell.run("kubectl get ksvc")
    assert "@sha256:" in read_image(node, "hello-00001")
    assert shell.check() == []
    assert "0 to create, 0 to change, 0 to remove" in shell.run("ingressctl preview -f hello.yaml")


def test_a_graph_reaches_the_first_model_in_the_detected_cluster_domain(node, shell):
    node.apply(terminal.read_block("A model", "yaml", SCALE_TO_ZERO))
    workloads.wait_until_ready(node, "isvc", "iris")
    assert workloads.post("iris-default.example.com", INSTANCES) == {"predictions": [1]}
    address = node.kubectl("get", "isvc", "iris", "-o=jsonpath={.status.address.url}")
    assert address.startswith(f"http://iris.default.svc.{CLUSTER_DOMAIN}")
    workloads.apply_and_wait(node, workloads.build_graph("chain", {"serviceName": "iris"}))
    assert workloads.post("chain-default.example.com", INSTANCES) == {"predictions": [1]}


def test_an_image_that_only_the_node_can_pull_is_used_by_tag(node, shell):
    predictor = workloads.build_predictor(catalog.PRIVATE_MODEL)
    workloads.apply_and_wait(node, workloads.build_service("private", {"predictor": predictor}))
    assert read_image(node, "private-predictor-00001") == catalog.PRIVATE_MODEL
    assert workloads.post("private-default.example.com")["version"] == "v1"


def test_only_a_request_with_a_key_wakes_a_protected_service(node, shell):
    node.kubectl("create", "secret", "generic", "keys", "--from-literal=alice=key-of-alice")
    scaling = {"autoscaling.knative.dev/window": "6s"}
    container = {"image": catalog.MODEL}
    template = {"metadata": {"annotations": scaling}, "spec": {"containers": [container]}}
    metadata = {"namespace": "default", "annotations": {"ingressctl.dev/api-keys": "keys"}}
    service = {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Service",
        "metadata": {"name": "locked", **metadata},
        "spec": {"template": template},
    }
    manifests.apply(node, [service])
    workloads.wait_until_ready(node, "ksvc", "locked")  # so the probes have passed

    def read_replicas():
        return node.kubectl("get", "deploy/locked-00001-deployment", "-o=jsonpath={.spec.replicas}")

    def is_idle_despite_requests():
        assert workloads.post("locked-default.example.com") == {}
        return read_replicas() == "0"

    poll.until("scaled to zero", is_idle_despite_requests, seconds=workloads.SECONDS, interval=0.5)
    assert all(is_idle_despite_requests() for _ in range(10))
    assert workloads.post("locked-default.example.com", headers={"x-api-key": "key-of-alice"})
    node.kubectl("delete", "ksvc", "locked")


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_only_a_canary_with_the_right_answers_gets_traffic(node, shell, mode):
    def build(version, name):
        return workloads.build_model(VERSION=version, BUILD=name)["model"]

    comparison_gate.Rollout(node, shell, mode, build).check()


def test_no_container_restarted(node, shell):
    workloads.check_pods(node)


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_canary_that_crashes_under_load_is_rolled_back(node, shell, mode):
    crashing_canary.Rollout(node, shell, mode).check()


def test_another_release_cannot_replace_the_config_maps(shell):
    values = "templates/chart/values/scale-to-zero.yaml"
    output = shell.run(f"! helm install other templates/chart -n other -f {values} 2>&1")
    assert "set knativeServing.createConfig=false" in output


def test_uninstalling_keeps_services_and_their_configuration(node, shell):
    listing = "kubectl get ksvc,revisions,isvc -o name; kubectl -n knative-serving get cm -o name"
    before = shell.run(listing)
    shell.run(f"helm uninstall ingressctl -n {charts.NAMESPACE} --wait")
    chart.wait_for_release(node, seconds=workloads.SECONDS)
    assert shell.run(listing) == before
    assert node.list_pods("-n", charts.NAMESPACE) == []


def test_the_documented_uninstall_leaves_nothing(node, shell):
    """The previous test removed the release, so this also installs over what that left."""
    shell.run(terminal.read_commands("Install", SCALE_TO_ZERO)[0])
    shell.run(terminal.read_commands("Uninstall")[0])
    left = shell.run(
        "kubectl get crds,namespaces,clusterroles,mutatingwebhookconfigurations -o name"
    )
    assert [name for name in left.split() if re.search("ingressctl|knative|kserve", name)] == []
    poll.until(
        "no model pod", lambda: not node.list_pods("-n", "default"), seconds=workloads.SECONDS
    )
