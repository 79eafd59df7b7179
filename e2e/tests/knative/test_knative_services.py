"""Knative Services and DomainMappings on real Knative, through each provider and without KServe."""

import asyncio
import http.client
import json
import socket

import grpc
import pytest

from e2e import charts, stub
from e2e.addons import chart, knative, manifests
from e2e.bed import bed as beds
from e2e.knative import client, network_layers
from e2e.knative.client import NAMESPACE, build_service, deploy, get_local_host, get_public_host
from tests import tls

PARTS = (beds.CONTROLLERS,)
LAYERS = network_layers.ALL
FEATURES = {
    "config-network": {"autocreate-cluster-domain-claims": "true"},
    "config-features": {"tag-header-based-routing": "Enabled"},
}


@pytest.fixture(scope="module")
def gateway(bed, pods, layer):
    """Install Knative and ingressctl, and return the public gateway's IP."""
    knative.install(bed, layer.knative_config, client.FAST_SCALE_TO_ZERO, FEATURES)
    yield layer.install(bed)
    chart.check_controllers(bed)


def build_domain_mapping(host, service, **spec):
    ref = {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": service}
    return {
        "apiVersion": "serving.knative.dev/v1beta1",
        "kind": "DomainMapping",
        "metadata": {"name": host, "namespace": NAMESPACE},
        "spec": {"ref": ref, **spec},
    }


def fetch_with_tls(gateway, host, authority):
    connection = http.client.HTTPConnection(host)
    plain = socket.create_connection((gateway, 443), timeout=30)
    with authority.client_context().wrap_socket(plain, server_hostname=host) as connection.sock:
        connection.request("GET", "/")
        return json.loads(connection.getresponse().read())


async def test_new_revisions_and_a_controller_restart_fail_no_request(bed, gateway):
    def restart_controller():
        bed.kubectl("rollout", "restart", "deployment/ingressctl", "-n", charts.NAMESPACE)
        manifests.wait_for_deployments(bed, charts.NAMESPACE)

    deploy(bed, build_service("hello", "one"))
    async with client.send_traffic(gateway, get_public_host("hello"), {"one"}) as traffic:
        for version in ("two", "three", "four"):
            if version == "four":
                await asyncio.to_thread(restart_controller)
            traffic.versions |= {version}
            await asyncio.to_thread(deploy, bed, build_service("hello", version))
            traffic.versions = frozenset({version})
            await client.sample_versions(traffic)


def test_a_tag_without_traffic_is_reached_by_host_and_header(bed, gateway):
    deploy(bed, build_service("tagged", "one"))
    targets = [
        {"revisionName": "tagged-one", "percent": 100},
        {"revisionName": "tagged-two", "percent": 0, "tag": "next"},
    ]
    deploy(bed, build_service("tagged", "two", traffic=targets))
    host, headers = get_public_host("tagged"), {"Knative-Serving-Tag": "next"}
    assert stub.fetch(gateway, "/", host=host)["version"] == "one"
    assert stub.fetch(gateway, "/", host=host, headers=headers)["version"] == "two"
    assert stub.fetch(gateway, "/", host=f"next-{host}")["version"] == "two"


def test_a_service_made_cluster_local_leaves_the_public_gateway(bed, pods, gateway):
    fetch_in_cluster = client.start_pod_client(bed, pods)
    public, local = get_public_host("private"), get_local_host("private")
    deploy(bed, build_service("private", "one"))
    assert stub.fetch_status(gateway, public) == 200

    label = "networking.knative.dev/visibility=cluster-local"
    bed.kubectl("label", "ksvc", "private", label, "-n", NAMESPACE)
    client.wait_until(f"404 for {public}", lambda: stub.fetch_status(gateway, public) == 404)
    for host in (local, f"private.{NAMESPACE}.svc", f"private.{NAMESPACE}"):
        assert stub.fetch_status(gateway, host) == 404
        assert fetch_in_cluster(host)["version"] == "one"


def test_grpc_reaches_an_h2c_service(bed, gateway):
    deploy(bed, build_service("rpc", "one", ports=[{"name": "h2c", "containerPort": 8080}]))
    options = [("grpc.default_authority", get_public_host("rpc")), ("grpc.enable_http_proxy", 0)]
    with grpc.insecure_channel(f"{gateway}:80", options) as channel:
        assert channel.unary_unary("/echo.Echo/Echo")(b"ping", timeout=30) == b"ping"


def test_a_domain_mapping_with_tls_wakes_its_service(bed, gateway):
    host, authority = "shop.example.org", tls.Authority()
    deploy(bed, build_service("shop", "one", annotations={}))
    manifests.apply(bed, [authority.issue_secret(NAMESPACE, "shop", host)])
    client.wait_for_zero_pods(bed, "shop-one")
    deploy(bed, build_domain_mapping(host, "shop", tls={"secretName": "shop"}))

    echoed = fetch_with_tls(gateway, host, authority)
    assert (echoed["version"], echoed["host"]) == ("one", host)

    bed.kubectl("delete", "domainmapping", host, "-n", NAMESPACE)
    client.wait_until(f"404 for {host}", lambda: stub.fetch_status(gateway, host) == 404)
    client.wait_until("no KIngress", lambda: host not in bed.kubectl("get", "kingress", "-A"))
