"""An InferenceService and a KIngress served by real Contour."""

from collections import Counter

import pytest

from e2e import charts, controllers, public_gateway
from e2e.addons import contour, manifests
from e2e.bed import bed as beds
from e2e.pods import objects
from e2e.public_gateway import NAMESPACE, PublicGateway

PARTS = (beds.CRDS, beds.CONTROLLERS)
CLASS = "contour-external"
HOST = f"iris.{NAMESPACE}.example.com"
BACKENDS = ("blue", "green", "red")
FLAGS = (
    "--config-namespace=kserve",
    "--write=routes,workloads",
    "--providers=contour",
    "--provider=contour",
    "--knative-ingress-class=contour",
)
VALUES = {
    "providers": ["contour"],
    "provider": "contour",
    "write": ["routes", "workloads"],
    "knative": {"ingressClasses": ["contour"]},
    "beside": "",
}


@pytest.fixture(scope="module")
def gateway(bed, pods):
    charts.require_helm()
    charts.make_namespaces(bed)
    config = public_gateway.build_config(
        ingressClassName=CLASS, ingressTLSSecretName="models", **public_gateway.PUBLIC_ACCESS
    )
    echoes = (objects.build_echo(name, namespace=NAMESPACE, version=name) for name in BACKENDS)
    manifests.apply(bed, [config, *(obj for pair in echoes for obj in pair)])
    client = PublicGateway(bed, contour.install(bed, CLASS))
    controllers.start_controller(bed, *FLAGS, values=VALUES)
    return client


def test_a_canary_is_served_with_tags_cookies_and_https(gateway, bed):
    def get_reason():
        path = "{.status.conditions[?(@.type=='IngressReady')].reason}"
        return bed.kubectl("get", "isvc", "iris", "-n", NAMESPACE, f"-o=jsonpath={path}")

    def count(requests, **headers):
        return Counter(gateway.send(url, headers=headers).version for _ in range(requests))

    url = f"https://{HOST}/v1/models/iris:predict"
    canary = {
        "trafficPercent": 25,
        "predictor": {"name": "next", **public_gateway.build_predictor("v2")},
    }
    annotations = {
        "serving.kserve.io/enable-tag-routing": "true",
        "ingressctl.dev/sticky-cookie": "v",
    }
    service = public_gateway.build_service(annotations, canary=[canary])
    manifests.apply(bed, [service])
    gateway.wait("Contour reports the missing Secret", lambda: get_reason() == "SecretNotValid")

    secret = gateway.authority.issue_secret(NAMESPACE, "models", f"*.{NAMESPACE}.example.com")
    manifests.apply(bed, [secret])
    gateway.deploy(service, "isvc")
    gateway.wait("the canary answers", lambda: gateway.send(url).version == "v2")
    versions = count(200)
    assert set(versions) == {"v1", "v2"}
    assert 20 <= versions["v2"] <= 85
    assert gateway.send(url).headers["set-cookie"].startswith("v=")
    assert set(count(20, cookie="v=next")) == {"v2"}
    assert set(count(20, cookie="v=next", **{"knative-serving-tag": "stable"})) == {"v1"}
    assert gateway.send(f"https://next-iris-predictor.{NAMESPACE}.example.com/").version == "v2"
    public_gateway.check_public_access(gateway, HOST)


def test_updates_of_a_kingress_fail_no_request(gateway, bed):
    public_gateway.check_updates(gateway, "contour", BACKENDS)
    gateway.wait(
        "the endpoint probe is deleted",
        lambda: "--ep" not in bed.kubectl("get", "king,httpproxies", "-n", NAMESPACE, "-o=name"),
    )
