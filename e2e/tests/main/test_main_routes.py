"""Each kind of route serves its requests on the real Istio, as `preview` predicts."""

import json
from collections import Counter

import pytest

from e2e import callers, gateway_config, stub
from e2e.addons.manifests import LOAD_BALANCER
from e2e.knative import client
from e2e.knative.client import NAMESPACE, get_local_host
from e2e.mesh import scenarios

pytestmark = pytest.mark.usefixtures("standalone")

PERCENT = 30


def build_service(name, mode, version="one", **predictor):
    container = client.build_container(version, name="kserve-container")
    annotations = {
        "serving.kserve.io/deploymentMode": mode,
        "serving.kserve.io/enable-tag-routing": "true",
    }
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "namespace": NAMESPACE, "annotations": annotations},
        "spec": {"predictor": {"containers": [container], **predictor}},
    }


def deploy(shell, service):
    (shell.folder / "service.json").write_text(json.dumps(service))
    shell.run(f"""
        kubectl apply -f service.json
        ingressctl wait isvc/{service["metadata"]["name"]} -n {NAMESPACE} --timeout 3m
    """)


def preview(shell, service):
    """Return the exit code and the output, with single spaces."""
    (shell.folder / "edit.json").write_text(json.dumps(service))
    output = shell.run("set +e; ingressctl preview -f edit.json -o human; echo $?")
    print(output)
    *words, code = output.split()
    return int(code), " ".join(words)


def get_host(name):
    return f"{name}-{NAMESPACE}.example.com"


def fetch_version(host, **headers):
    return stub.fetch(LOAD_BALANCER, "/", host=host, headers=headers).get("version")


def wait_for_version(host, version):
    client.wait_until(f"version {version} at {host}", lambda: fetch_version(host) == version)


def check_split(host):
    wait_for_version(host, "two")
    counts = Counter(fetch_version(host) for _ in range(client.SAMPLE))
    assert counts.keys() == {"one", "two"}
    assert 100 * counts["two"] / counts.total() == pytest.approx(PERCENT, abs=client.TOLERANCE)


@pytest.fixture(scope="module")
def fetch_in_cluster(bed, pods):
    return client.start_pod_client(bed, pods)


def test_a_virtual_service_leads_to_the_local_gateway(bed, shell, fetch_in_cluster):
    deploy(shell, build_service("iris", "Knative"))

    rules = client.get(bed, "virtualservice", "iris")["spec"]["http"]
    routes = [rule for rule in rules if "directResponse" not in rule]  # it refuses a tag
    destinations = {item["destination"]["host"] for route in routes for item in route["route"]}
    assert destinations == {gateway_config.LOCAL_SERVICE}
    assert client.get(bed, "isvc", "iris")["status"]["url"] == f"http://{get_host('iris')}"
    echoed = stub.fetch(LOAD_BALANCER, "/", host=get_host("iris"))
    assert (echoed["version"], echoed["peer"]) == ("one", "127.0.0.1")  # the queue-proxy
    assert fetch_in_cluster(get_local_host("iris"))["version"] == "one"
    assert stub.fetch_status(LOAD_BALANCER, get_local_host("iris")) == 404


def test_a_private_service_answers_only_in_the_cluster(shell, fetch_in_cluster):
    service = build_service("private", "Knative")
    deploy(shell, service)
    assert fetch_version(get_host("private")) == "one"

    service["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
    deploy(shell, service)
    hosts = [
        get_host(name) for name in ("private", "private-predictor", "latest-private-predictor")
    ]
    client.wait_until(
        "the public hosts are closed",
        lambda: {stub.fetch_status(LOAD_BALANCER, host) for host in hosts} == {404},
    )
    for name in ("private", "private-predictor"):
        assert stub.fetch_status(LOAD_BALANCER, get_local_host(name)) == 404
        assert fetch_in_cluster(get_local_host(name))["version"] == "one"


def test_a_previewed_canary_gets_its_share_and_its_tag(shell):
    stable = build_service("wine", "Knative")
    canary = build_service("wine", "Knative", "two", canaryTrafficPercent=PERCENT)
    deploy(shell, stable)
    assert preview(shell, stable)[0] == 0
    code, output = preview(shell, canary)
    assert code == 1
    assert f"wine-predictor-00001 100% -> {100 - PERCENT}%" in output
    assert f"wine-predictor-00002 0% -> {PERCENT}%" in output

    deploy(shell, canary)
    check_split(get_host("wine"))
    for tag, version in (("prev", "one"), ("latest", "two")):
        wait_for_version(get_host(f"{tag}-wine-predictor"), version)
    assert preview(shell, canary)[0] == 0


def test_an_ingress_serves_a_service_in_standard_mode(bed, shell):
    deploy(shell, build_service("plain", "Standard"))

    rules = client.get(bed, "ingresses.networking.k8s.io", "plain")["spec"]["rules"]
    hosts = {rule["host"] for rule in rules}
    assert hosts == set(map(get_host, ("plain", "plain-predictor", "stable-plain-predictor")))
    for host in hosts:
        wait_for_version(host, "one")

    bed.kubectl("delete", "isvc", "plain", "-n", NAMESPACE)
    client.wait_until("404", lambda: stub.fetch_status(LOAD_BALANCER, get_host("plain")) == 404)


def test_http_routes_split_by_weight_and_route_by_tag(bed, shell):
    shell.run(
        "helm upgrade ingressctl templates/chart -n ingressctl --wait --reuse-values"
        " --set configuration.ingress.enableGatewayApi=true"
    )
    service = build_service("split", "Standard")
    bed.apply(scenarios.RUNTIME)  # a canary cannot have a custom container
    blue = {"name": "blue", "model": scenarios.build_model("two")}
    service["spec"] = {
        "predictor": {"model": scenarios.build_model("one")},
        "canary": [{"trafficPercent": PERCENT, "predictor": blue}],
    }
    deploy(shell, service)

    check_split(get_host("split"))
    rules = client.get(bed, "httproute", "split")["spec"]["rules"]
    splits = [{ref["name"]: ref["weight"] for ref in rule["backendRefs"]} for rule in rules]
    assert {"split-predictor": 100 - PERCENT, "split-blue-predictor": PERCENT} in splits
    tag = {"Knative-Serving-Tag": "blue"}
    assert {fetch_version(get_host("split"), **tag) for _ in range(20)} == {"two"}
    wait_for_version(get_host("blue-split-predictor"), "two")
    assert preview(shell, service)[0] == 0


async def test_a_canary_behind_a_transformer_gets_its_share(bed, pods, shell):
    shell.run(
        "helm upgrade ingressctl templates/chart -n ingressctl --wait --reuse-values"
        " --set configuration.ingress.enableGatewayApi=true"
    )
    team = callers.Callers(bed, pods, shell, "transformed", ("front",))
    async with team.serve():
        await team.add_canaries(PERCENT)
        await team.check_share(PERCENT)
        await team.check_tags()
