"""HTTPS redirects, CORS and KIngresses on a Gateway that real istiod implements."""

import json

import pytest

from e2e import charts, controllers, public_gateway
from e2e.addons import istio, manifests
from e2e.bed import bed as beds
from e2e.pods import objects
from e2e.public_gateway import NAMESPACE, PublicGateway

PARTS = (beds.CRDS, beds.CONTROLLERS)
GATEWAY = "knative-gateway"
HOST = f"iris.{NAMESPACE}.example.com"
BACKENDS = ("blue", "green", "red")
FLAGS = (
    "--config-namespace=kserve",
    "--write=routes,workloads",
    "--providers=gateway_api",
    "--knative-ingress-class=gateway-api",
)
VALUES = {
    "providers": ["gateway_api"],
    "write": ["routes", "workloads"],
    "knative": {"ingressClasses": ["gateway-api"]},
    "beside": "",
}


def build_gateway():
    common = {"allowedRoutes": {"namespaces": {"from": "All"}}}
    secure = {
        "hostname": f"*.{NAMESPACE}.example.com",
        "tls": {"certificateRefs": [{"name": "models"}]},
    }
    address = f"{istio.PUBLIC_SERVICE}.{istio.NAMESPACE}.svc.cluster.local"
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "Gateway",
        "metadata": {"name": GATEWAY, "namespace": istio.NAMESPACE},
        "spec": {
            "gatewayClassName": "istio",
            "addresses": [{"type": "Hostname", "value": address}],
            "listeners": [
                {"name": "http", "port": 80, "protocol": "HTTP", **common},
                {"name": "https", "port": 443, "protocol": "HTTPS", **secure, **common},
            ],
        },
    }


@pytest.fixture(scope="module")
def gateway(bed, pods):
    charts.require_helm()
    charts.make_namespaces(bed)
    config = public_gateway.build_config(
        kserveIngressGateway=f"{istio.NAMESPACE}/{GATEWAY}", **public_gateway.PUBLIC_ACCESS
    )
    echoes = (objects.build_echo(name, namespace=NAMESPACE, version=name) for name in BACKENDS)
    manifests.apply(bed, [config, *(obj for pair in echoes for obj in pair)])
    client = PublicGateway(bed, istio.install(bed))
    secret = client.authority.issue_secret(istio.NAMESPACE, "models", f"*.{NAMESPACE}.example.com")
    manifests.apply(bed, [secret, build_gateway()])
    controllers.start_controller(bed, *FLAGS, values=VALUES)
    return client


def test_redirect_and_cors_agree_with_explain_and_can_be_turned_off(gateway):
    gateway.deploy(public_gateway.build_service({}), "isvc")
    gateway.wait("the model answers", lambda: gateway.send(f"https://{HOST}/").version)
    public_gateway.check_public_access(gateway, HOST)
    gateway.deploy(public_gateway.build_service({"ingressctl.dev/https-redirect": "false"}), "isvc")
    gateway.wait("plain HTTP is served", lambda: gateway.send(f"http://{HOST}/").version)


def test_updates_of_a_kingress_fail_no_request(gateway):
    public_gateway.check_updates(gateway, "gateway-api", BACKENDS)


def test_kingresses_share_the_gateway_for_their_listeners(gateway, bed):
    def list_hostnames():
        stored = json.loads(bed.kubectl("get", "gtw", GATEWAY, "-n", istio.NAMESPACE, "-o=json"))
        return [listener.get("hostname") for listener in stored["spec"]["listeners"]]

    before, hosts = list_hostnames(), ("first.example.org", "second.example.org")
    for host, namespace in zip(hosts, (NAMESPACE, "elsewhere"), strict=True):
        manifests.apply(bed, [gateway.authority.issue_secret(namespace, host, host)])
        tls = [{"hosts": [host], "secretName": host, "secretNamespace": namespace}]
        ingress = public_gateway.build_kingress(
            "gateway-api", host, "blue", tls=tls, httpOption="Redirected"
        )
        gateway.deploy(ingress, "king")
        assert gateway.send(f"https://{host}/").version == "blue"
        assert gateway.send(f"http://{host}/a").headers["location"] == f"https://{host}/a"
    assert list_hostnames() == [*before, *hosts]

    bed.kubectl("delete", "king", "second", "-n", NAMESPACE, f"--timeout={public_gateway.SECONDS}s")
    assert list_hostnames() == [*before, hosts[0]]
    assert not bed.kubectl("get", "referencegrants", "-n", "elsewhere", "-o=name")
    assert gateway.send(f"https://{hosts[0]}/").version == "blue"
