"""The chart's Gateway API installation, served by real Traefik."""

import json
import subprocess
import sys
from collections import Counter

import pytest

from e2e import charts, controllers, public_gateway
from e2e.addons import manifests, traefik
from e2e.bed import bed as beds
from e2e.bed import helm, prerequisites
from e2e.pods import objects
from e2e.public_gateway import NAMESPACE, PublicGateway

PARTS = (beds.CRDS, beds.CONTROLLERS)
HOST = f"iris-{NAMESPACE}.example.com"
URL = f"https://{HOST}/v1/models/iris:predict"
TAG = "knative-serving-tag"
VARIANT = "x-ingressctl-variant"
READY = "-o=jsonpath={.status.conditions[?(@.type=='Ready')].status}"
BACKENDS = ("blue", "green")
FLAGS = (
    f"--config-namespace={charts.NAMESPACE}",
    "--write=routes,workloads",
    "--providers=gateway_api",
    "--knative-ingress-class=gateway-api",
)
INGRESS = {
    "gatewayImplementation": "traefik",
    "httpsRedirect": True,
    "pathTemplate": "/{{ .Namespace }}/{{ .Name }}",
}
VALUES = {
    **helm.load_values("gateway-api"),
    "configuration": {"create": True, "ingress": INGRESS},
    "gatewayResource": {"create": True, "className": traefik.NAME},
    "tls": {"enabled": True, "secretName": "models"},
    "knative": {"enabled": True, "ingressClasses": ["gateway-api"]},
}


@pytest.fixture(scope="module")
def images():
    try:
        return traefik.build_images()
    except prerequisites.UnavailableError as error:
        if prerequisites.is_failure():
            raise
        pytest.skip(str(error))


@pytest.fixture(scope="module")
def gateway(bed, pods):
    charts.require_helm()
    charts.make_namespaces(bed)
    client = PublicGateway(bed, traefik.install(bed))
    secret = client.authority.issue_secret(
        charts.NAMESPACE, "models", "example.com", "*.example.com"
    )
    entry = {"class": "traefik", "gateway": "ingressctl/ingressctl", "service": "traefik/traefik"}
    gateways = dict.fromkeys(("external-gateways", "local-gateways"), json.dumps([entry]))
    config = manifests.build_config_map("knative-serving", "config-gateway", gateways)
    release = (obj for obj in charts.render(VALUES) if obj["kind"] in ("ConfigMap", "Gateway"))
    manifests.apply(bed, [secret, config, *release])
    controllers.start_controller(bed, *FLAGS, values=VALUES)
    return client


def deploy_canary(gateway, percent):
    predictor = {"name": "next", **public_gateway.build_predictor("v2")}
    canary = {"trafficPercent": percent, "predictor": predictor}
    annotations = {"serving.kserve.io/enable-tag-routing": "true"}
    manifests.apply(gateway.bed, [public_gateway.build_service(annotations, canary=[canary])])
    command = ("get", "isvc/iris", "-n", NAMESPACE, READY)
    gateway.wait("the service is Ready", lambda: gateway.bed.kubectl(*command) == "True")


def count_responses(gateway, requests, url=URL, **headers):
    responses = (gateway.send(url, headers=headers) for _ in range(requests))
    return Counter((item.version, item.headers.get(VARIANT)) for item in responses)


def list_class_findings(bed, *flags):
    options = (f"--kubeconfig={bed.kubeconfig}", f"--config-namespace={charts.NAMESPACE}")
    command = (sys.executable, "-m", "ingressctl", "check", "--output=json", *options, *flags)
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.stdout, result.stderr
    codes = (finding["code"] for group in json.loads(result.stdout).values() for finding in group)
    return {code for code in codes if code in ("IC4604", "IC4605")}


def test_canary_weights_and_tags(gateway):
    stable, canary, tagged = ("v1", None), ("v2", None), ("v2", "next")
    deploy_canary(gateway, 25)
    gateway.wait("the canary answers", lambda: canary in count_responses(gateway, 4))
    counts = count_responses(gateway, 100)
    assert set(counts) == {stable, canary}
    assert 15 <= counts[canary] <= 35
    assert count_responses(gateway, 10, **{TAG: "stable"}) == {("v1", "stable"): 10}

    deploy_canary(gateway, 0)
    for url in (URL, f"https://example.com/{NAMESPACE}/iris/v1/models/iris:predict"):
        gateway.wait(
            "the canary gets no untagged request",
            lambda url=url: count_responses(gateway, 20, url) == {stable: 20},
        )
        assert count_responses(gateway, 10, url, **{TAG: "unknown"}) == {stable: 10}
        assert count_responses(gateway, 10, url, **{TAG: "next"}) == {tagged: 10}
    tag_host = f"https://next-iris-predictor-{NAMESPACE}.example.com/"
    assert count_responses(gateway, 10, tag_host) == {tagged: 10}
    assert gateway.send(f"http://{HOST}/a").headers["location"] == f"https://{HOST}/a"


def test_check_reports_what_the_default_routes_would_lose(gateway, bed):
    deploy_canary(gateway, 0)
    assert not list_class_findings(bed)
    unset = "--set=inferenceservice-config.ingress.gatewayImplementation="
    assert list_class_findings(bed, unset) == {"IC4605"}


def test_updates_of_a_kingress_fail_no_request(gateway, bed):
    echoes = (objects.build_echo(name, namespace=NAMESPACE, version=name) for name in BACKENDS)
    manifests.apply(bed, [obj for pair in echoes for obj in pair])
    public_gateway.check_updates(gateway, "gateway-api", BACKENDS)
