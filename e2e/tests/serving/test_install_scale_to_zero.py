"""The scale-to-zero guide works on Istio. The real node covers the built-in gateway."""

import json
import re

import pytest

from e2e import terminal
from e2e.addons import chart, istio, knative, manifests
from e2e.bed import bed as beds
from e2e.knative import client, network_layers
from e2e.terminal import SCALE_TO_ZERO, Terminal

PARTS = (beds.CONTROLLERS,)
LAYERS = (network_layers.ISTIO,)
FLAGS = (
    "-f templates/chart/values/istio.yaml"
    " --set knativeServing.config.autoscaler.scale-to-zero-grace-period=2s"
    " --set 'knativeServing.config.deployment.registries-skipping-tag-resolving=*'"
)


@pytest.fixture(scope="module")
def shell(bed, pods, layer):
    shell = Terminal(bed)
    istio.install(bed)
    bed.kubectl("delete", "service", istio.LOCAL_SERVICE, "-n", istio.NAMESPACE)
    script, _ = terminal.read_commands("Install", SCALE_TO_ZERO)
    shell.run(re.sub(r"^helm install .*", rf"\g<0> {FLAGS}", script, flags=re.MULTILINE))
    manifests.expose(bed, *layer.public_service)
    knative.wait_for_webhook(bed)
    return shell


def read_first_service():
    """Return the script that deploys the guide's service, waits for zero pods and wakes it."""
    script, _ = terminal.read_commands("A first service", SCALE_TO_ZERO)
    secret = "istio-system get secret ingressctl-ingressctl-self-signed"
    script = script.replace("ingressctl get secret ingressctl-self-signed", secret)
    service = f"istio-system get service {istio.PUBLIC_SERVICE}"
    return script.replace("ingressctl get service ingressctl-gateway", service)


def test_the_first_service_wakes_from_zero_over_https(shell):
    manifest = terminal.read_block("A first service", "yaml", SCALE_TO_ZERO)
    (shell.folder / "hello.yaml").write_text(re.sub(r"ghcr\.io/\S+", "echo", manifest))
    echoed = json.loads(shell.run(read_first_service()).splitlines()[-1])
    assert echoed["host"] == "hello-default.example.com"
    assert "https://hello-default.example.com" in shell.run("kubectl get ksvc")
    assert shell.check() == []
    preview = shell.run("ingressctl preview -f hello.yaml")
    assert "0 to create, 0 to change, 0 to remove" in preview


def test_a_model_with_a_storage_uri_is_served_outside_and_inside_the_cluster(bed, pods, shell):
    bed.apply(terminal.read_block("A model", "yaml", SCALE_TO_ZERO))
    shell.run("kubectl wait isvc/iris --for=condition=Ready --timeout=2m")
    response = shell.run(f"""
        url=$(kubectl get isvc iris -o jsonpath='{{.status.url}}')
        test "$url" = https://iris-default.example.com
        curl -fsS --cacert gateway.crt --connect-to ::{manifests.LOAD_BALANCER}: "$url"
    """)
    assert "iris-predictor-00001" in response
    fetch_in_cluster = client.start_pod_client(bed, pods)
    assert "iris-predictor-00001" in json.dumps(fetch_in_cluster("iris.default.svc.cluster.local"))
    chart.check_controllers(bed)
