"""`probe` finds the gateways' addresses in a cluster, and the causes of failures."""

import asyncio
import copy
import functools
import json
from urllib.parse import urlsplit

import pytest
import yaml

from benchmarks import cluster_dump
from ingressctl.api.comparison.responses import Response
from ingressctl.cluster import probing
from ingressctl.cluster.rollouts.comparison.sender import Sender
from tests import builders
from tests.cli.cli_runner import run
from tests.cli.probe_gateways import describe_model

GROUPS = ("networking.istio.io", "serving.knative.dev", "networking.internal.knative.dev")
KNATIVE, STANDARD = "m0", "m4"
build_dump = functools.cache(cluster_dump.build_dump)


def build(kind, name, namespace, version="v1", **fields):
    metadata = {"name": name, "namespace": namespace, "uid": f"{kind}-{namespace}-{name}"}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **fields}


def build_balancer(*addresses):
    return {"loadBalancer": {"ingress": [{"ip": address} for address in addresses]}}


def build_istio_service(namespace, *addresses):
    spec = {"selector": {"istio": "public"}, "ports": [{"port": 80}, {"port": 443}]}
    return build("Service", "public", namespace, spec=spec, status=build_balancer(*addresses))


def build_istio_pods():
    template = {"metadata": {"labels": {"istio": "public"}}, "spec": {"containers": []}}
    return build("Deployment", "public", "gateways", "apps/v1", spec={"template": template})


def build_ingress_model(name, address):
    """Return a service as KServe leaves it behind a load balancer."""
    host = f"{name}.example.com"
    spec = {"predictor": {"containers": [{"name": "kserve-container", "image": "m"}]}}
    version = "serving.kserve.io/v1beta1"
    status = {"url": f"http://{host}", "deploymentMode": "Standard"}
    service = build("InferenceService", name, "models", version, spec=spec, status=status)
    backend = {"service": {"name": f"{name}-predictor", "port": {"number": 80}}}
    paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
    spec = {"ingressClassName": "alb", "rules": [{"host": host, "http": {"paths": paths}}]}
    ingress = build(
        "Ingress", name, "models", "networking.k8s.io/v1", spec=spec, status=build_balancer(address)
    )
    owner = {"apiVersion": version, "kind": "InferenceService", "name": name, "controller": True}
    ingress["metadata"]["ownerReferences"] = [owner | {"uid": service["metadata"]["uid"]}]
    return [service, ingress]


def find(objects, kind, name):
    return next(obj for obj in objects if (obj["kind"], obj["metadata"]["name"]) == (kind, name))


class Network:
    """Replaces connections. Public hosts answer, unless they or the address are `broken`."""

    def __init__(self):
        self.sent, self.broken = set(), set()

    async def fetch(self, endpoint, method, path, content=None):
        await asyncio.sleep(0)
        host = endpoint.host
        self.sent.add((endpoint.origin.host, host))
        is_served = ".example." in host and "no-such-host" not in host
        is_broken = {host, endpoint.origin.host} & self.broken
        if is_broken or not is_served:
            return Response(404)
        return Response(200, json.dumps(describe_model(path)).encode())

    @property
    def addresses(self):
        return {address for address, _ in self.sent}


@pytest.fixture
def network(monkeypatch):
    network = Network()
    monkeypatch.setattr(Sender, "fetch", network.fetch)
    monkeypatch.setattr(probing, "RETRY_SECONDS", 0)
    return network


@pytest.fixture
def probe(api, tmp_path, network):
    def call(objects, *words):
        api.groups += (*GROUPS, "networking.k8s.io")
        api.manifests, api.page = list(objects), 500
        config = api.kubeconfig(tmp_path / "config")
        done = run("probe", *words, "-n", "models", "-ojson", "--kubeconfig", config, "--rate=1e6")
        return done.code, json.loads(done.out)

    return call


@pytest.fixture
def istio():
    return [*copy.deepcopy(build_dump("istio")), build_istio_pods()]


def test_every_address_of_istios_service_and_no_look_alike(probe, network, istio):
    services = [
        build_istio_service("gateways", "192.0.2.1", "192.0.2.2"),
        build_istio_service("tenant", "192.0.2.66"),
    ]
    code, report = probe([*istio, *services], KNATIVE)
    assert (code, report["findings"]) == (0, [])
    assert network.addresses == {"192.0.2.1", "192.0.2.2"}
    assert {urlsplit(item["url"]).hostname for item in report["probes"]} >= {
        "m0.models.example.com",
        "m0-predictor.models.example.com",
        "m0.models.svc.cluster.local",
        "m0-predictor.models.svc.cluster.local",
    }


def test_a_gateway_without_an_address_gets_a_port_forward(probe, network, istio):
    objects = [*istio, build_istio_service("gateways")]
    code, report = probe(objects, KNATIVE)
    (finding,) = report["findings"]
    command, _, flags = finding["help"].partition(", and add ")
    assert (code, finding["code"], network.sent) == (1, "IC9009", set())
    assert command == "run kubectl port-forward -n gateways service/public 8080:80 8443:443"
    assert probe(objects, KNATIVE, *flags.split())[0] == 0
    assert network.addresses == {"127.0.0.1"}


def test_an_address_in_a_file_is_not_used(probe, network, tmp_path):
    objects = copy.deepcopy(build_dump("gateway_api"))
    gateway = find(objects, "Gateway", "public")
    forged = {**gateway, "status": {"addresses": [{"value": "192.0.2.66"}]}}
    (tmp_path / "gateway.yaml").write_text(yaml.safe_dump(forged))
    gateway["status"] = {"addresses": [{"value": "192.0.2.1"}]}
    probe(objects, STANDARD, "-f", tmp_path / "gateway.yaml")
    assert network.addresses == {"192.0.2.1"}


def test_each_ingress_may_have_its_own_load_balancer(probe, network):
    objects = [*build_ingress_model("a", "192.0.2.1"), *build_ingress_model("b", "192.0.2.2")]
    assert probe(objects)[0] == 0
    assert {pair for pair in network.sent if "no-such-host" not in pair[1]} == {
        ("192.0.2.1", "a.example.com"),
        ("192.0.2.2", "b.example.com"),
    }


def test_the_new_gateway_of_a_move_is_compared_before_it_has_routes(probe, network):
    ingress = {
        "additionalProviders": ["ingress", "gateway_api"],
        "kserveIngressGateway": "edge/new",
    }
    version, status = "gateway.networking.k8s.io/v1", {"addresses": [{"value": "192.0.2.2"}]}
    gateway = build("Gateway", "new", "edge", version, spec={"listeners": []}, status=status)
    config = builders.config("Standard", **ingress)
    network.broken.add("192.0.2.2")
    _, report = probe([config, gateway, *build_ingress_model("a", "192.0.2.1")])
    assert [item["code"] for item in report["findings"]] == ["IC9007"]


def test_a_deployment_at_zero_is_left_alone(probe, network, istio):
    objects = [*istio, build_istio_service("gateways", "192.0.2.1")]
    find(objects, "Deployment", f"{STANDARD}-predictor")["spec"]["replicas"] = 0
    _, report = probe(objects, STANDARD)
    assert ([item["code"] for item in report["findings"]], network.sent) == (["IC9010"], set())
    assert probe(objects, STANDARD, "--wake")[1]["findings"] == []


def test_a_failure_is_followed_by_its_cause(probe, network, istio):
    objects = [*istio, build_istio_service("gateways", "192.0.2.1")]
    find(objects, "VirtualService", KNATIVE)["spec"]["hosts"] = ["other.example.com"]
    network.broken.add("m0.models.example.com")
    code, report = probe(objects, KNATIVE)
    (finding,) = report["findings"]
    assert (code, finding["code"]) == (1, "IC9001")
    assert finding["help"].startswith("no route has the host m0.models.example.com")


@pytest.mark.parametrize("setup", ["kserve", "beside", "ingressctl"])
def test_the_public_hosts_of_a_stored_private_service_are_tried(probe, network, setup, monkeypatch):
    build_public = cluster_dump._build_service
    labels = dict.fromkeys(
        ("networking.knative.dev/visibility", "networking.kserve.io/visibility"), "cluster-local"
    )

    def build_private(*args):
        obj = build_public(*args)
        obj["metadata"]["labels"] = labels
        return obj

    monkeypatch.setattr(cluster_dump, "_build_service", build_private)
    _, report = probe(cluster_dump.build_dump("istio"), f"--setup={setup}", "--gateway=127.0.0.1:1")
    assert {item["url"] for item in report["probes"] if "IC9003" in item["codes"]} >= {
        "http://m0.models.example.com",
        "http://m0-predictor.models.example.com",
        "http://latest-m0-predictor.models.example.com",
        "http://m4-models.example.com",
        "http://m4-predictor-models.example.com",
    }
