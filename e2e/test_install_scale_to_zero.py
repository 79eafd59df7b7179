"""The commands of the scale-to-zero guide work on an empty cluster."""

import json
import re

import pytest

from e2e import charts, terminal
from e2e.addons import chart, istio, knative, manifests
from e2e.bed import bed as beds
from e2e.knative import client, network_layers
from e2e.terminal import SCALE_TO_ZERO, Terminal

PARTS = (beds.CONTROLLERS,)
LAYERS = (network_layers.ENVOY, pytest.param(network_layers.ISTIO, marks=pytest.mark.full))
FLAGS = (
    "--set knativeServing.config.autoscaler.scale-to-zero-grace-period=2s"
    " --set 'knativeServing.config.deployment.registries-skipping-tag-resolving=*'"
)


@pytest.fixture(scope="module")
def shell(bed, pods, layer):
    shell, flags = Terminal(bed), FLAGS
    if layer is network_layers.ISTIO:
        istio.install(bed)
        bed.kubectl("delete", "service", istio.LOCAL_SERVICE, "-n", istio.NAMESPACE)
        flags += " -f templates/chart/values/istio.yaml"
    script, _ = terminal.read_commands("Install", SCALE_TO_ZERO)
    shell.run(re.sub(r"^helm install .*", rf"\g<0> {flags}", script, flags=re.MULTILINE))
    manifests.expose(bed, *layer.public_service)
    knative.wait_for_webhook(bed)
    return shell


def read_first_service(layer):
    """Return the script that deploys the guide's service, waits for zero pods and wakes it."""
    script, _ = terminal.read_commands("A first service", SCALE_TO_ZERO)
    if layer is network_layers.ISTIO:
        secret = "istio-system get secret ingressctl-ingressctl-self-signed"
        script = script.replace("ingressctl get secret ingressctl-self-signed", secret)
        service = f"istio-system get service {istio.PUBLIC_SERVICE}"
        script = script.replace("ingressctl get service ingressctl-gateway", service)
    return script


def test_the_first_service_wakes_from_zero_over_https(bed, shell, layer):
    manifest = terminal.read_block("A first service", "yaml", SCALE_TO_ZERO)
    (shell.folder / "hello.yaml").write_text(re.sub(r"ghcr\.io/\S+", "echo", manifest))
    echoed = json.loads(shell.run(read_first_service(layer)).splitlines()[-1])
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


def test_another_release_cannot_replace_the_config_maps(shell):
    values = "templates/chart/values/scale-to-zero.yaml"
    output = shell.run(f"! helm install other templates/chart -n other -f {values} 2>&1")
    assert "set knativeServing.createConfig=false" in output


def test_uninstalling_keeps_services_and_their_configuration(shell):
    listing = "kubectl get ksvc,revisions,isvc -o name; kubectl -n knative-serving get cm -o name"
    before = shell.run(listing)
    shell.run(f"helm uninstall ingressctl -n {charts.NAMESPACE} --wait")
    assert shell.run(listing) == before
