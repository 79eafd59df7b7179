"""With two Gateways, a model that selects the internal one answers only there, in both modes."""

import json
import sys
from dataclasses import replace

import pytest

from e2e import gateway_config
from e2e.addons import envoy_gateway, istio_mesh, manifests
from e2e.bed import bed as beds
from e2e.history import installations
from e2e.knative import client
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)
LAYERS = (installations.ISTIO, installations.ENVOY_GATEWAY)
ANNOTATION = "serving.kserve.io/ingress-gateways"
STAFF = "staff"
FETCH_STATUS = """
import http.client, sys
connection = http.client.HTTPConnection(sys.argv[1], timeout=20)
connection.request("GET", "/", headers={"Host": sys.argv[2]})
print(connection.getresponse().status)
"""


@pytest.fixture(scope="module")
def staff(bed, pods, layer):
    """Install both gateways and a release, and return the internal Gateway."""
    is_istio = layer is installations.ISTIO
    namespace = istio_mesh.NAMESPACE if is_istio else envoy_gateway.NAMESPACE
    name = f"{namespace}/{STAFF}"
    listed = json.dumps([f"{namespace}/ingressctl-ingressctl", name] if is_istio else [name])
    replace(layer, flags=f"--set-json 'configuration.ingress.ingressGateways={listed}'").install(
        bed
    )
    if is_istio:
        istio_mesh.install_gateway(bed, STAFF, {"service": {"type": "ClusterIP"}})
        gateway = gateway_config.build_istio_gateway(name, 80)
        manifests.apply(
            bed, [{**gateway, "spec": {**gateway["spec"], "selector": {"istio": STAFF}}}]
        )
    else:
        envoy_gateway.add_gateway(bed, STAFF, "ClusterIP")
        bed.kubectl(
            "wait", "gateway", STAFF, "-n", namespace, "--for=condition=Programmed", "--timeout=3m"
        )
    client.start_pod_client(bed, pods)
    return name


def build_service(mode, namespace, gateway):
    annotations = {
        "serving.kserve.io/deploymentMode": mode,
        "serving.kserve.io/enable-tag-routing": "true",
        **({ANNOTATION: gateway} if gateway else {}),
    }
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": "payroll", "namespace": namespace, "annotations": annotations},
        "spec": {"predictor": {"model": scenarios.build_model("v1"), "maxReplicas": 1}},
    }


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_model_answers_only_at_its_gateway(bed, pods, layer, staff, mode):
    namespace = mode.lower()
    layer.add_namespace(bed, namespace)
    tag = "stable" if mode == "Standard" else "latest"
    names = ("payroll", "payroll-predictor", f"{tag}-payroll-predictor")
    hosts = [f"{name}-{namespace}.example.com" for name in names]
    address = f"{STAFF}.{staff.partition('/')[0]}.svc.cluster.local"

    def fetch_internal(host):
        argv = (sys.executable, "-I", "-c", FETCH_STATUS, address, host)
        return int(pods.execute("default", "client", *argv))

    def fetch_public(host):
        return scenarios.fetch(host)[0]

    def wait_for(description, fetch, status):
        client.wait_until(description, lambda: {fetch(host) for host in hosts} == {status})

    def wait_until_ready():
        target = ("inferenceservice/payroll", "-n", namespace)
        bed.kubectl("wait", *target, "--for=condition=Ready", "--timeout=4m")

    manifests.apply(bed, [build_service(mode, namespace, staff)])
    wait_until_ready()
    wait_for("the internal gateway answers", fetch_internal, 200)
    assert {fetch_public(host) for host in hosts} == {404}

    manifests.apply(bed, [build_service(mode, namespace, "")])
    wait_for("the public gateway answers without the annotation", fetch_public, 200)

    manifests.apply(bed, [build_service(mode, namespace, staff)])
    wait_for("the public gateway stops answering", fetch_public, 404)
    wait_for("the internal gateway answers again", fetch_internal, 200)
    bed.kubectl("delete", "namespace", namespace, "--wait=false")
