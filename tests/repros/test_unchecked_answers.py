"""Vary the repros about a gateway with both roles, and about the policies of a graph's steps."""

import json

import pytest

from tests.cli import cli_runner
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions import releases
from tests.repros.commands import run
from tests.repros.folders import REPROS

SHARED, GRAPH = "shared-gateway-exposes-private-model", "graph-drops-token"
LOCAL_HOST = "payroll-predictor.hr.svc.cluster.local"
LOCAL = "  local-gateways: |\n    - {class: envoy, gateway: edge/main, service: edge/main-proxy}"
SEPARATE = {LOCAL: LOCAL.replace("edge/main", "edge/inner")}


def configure(layer, name, data):
    """Select another network layer, and add its ConfigMap."""
    metadata = {"name": name, "namespace": "knative-serving"}
    config = json.dumps(
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
    )
    gateway = "apiVersion: gateway.networking.k8s.io/v1"
    return {"gateway-api.ingress": f"{layer}.ingress", gateway: f"{config}\n---\n{gateway}"}


ISTIO_GATEWAY = json.dumps(
    [{"name": "both", "namespace": "edge", "service": "p.edge.svc.cluster.local"}]
)
CONTOUR_CLASS = {"class": "both", "service": "edge/envoy"}
LAYERS = {
    "gateway_api": {},
    "istio": configure(
        "istio",
        "config-istio",
        dict.fromkeys(("external-gateways", "local-gateways"), ISTIO_GATEWAY),
    ),
    "contour": configure(
        "contour",
        "config-contour",
        {"visibility": json.dumps(dict.fromkeys(("ExternalIP", "ClusterLocal"), CONTOUR_CLASS))},
    ),
}


@pytest.mark.parametrize("setup", ["kserve", "routes"])
@pytest.mark.parametrize("layer", LAYERS)
def test_every_command_knows_that_a_shared_gateway_exposes_a_private_model(layer, setup):
    def ask(command):
        return run(SHARED, LAYERS[layer], f"{command} --setup {setup}").out

    checked, traced = ask("check"), ask(f"explain http://{LOCAL_HOST}/")
    assert ("IC3602" in checked, "IC3603" in checked, "IC7409" in checked) == (True, True, False)
    assert f"From outside the cluster:\n  http://{LOCAL_HOST}/" in ask("describe isvc/payroll")
    assert "IC3603" in traced
    assert "only inside the cluster" not in traced


def test_a_separate_local_gateway_exposes_nothing():
    assert "IC360" not in run(SHARED, SEPARATE, "check --setup kserve").out
    assert "not reachable" in run(SHARED, SEPARATE, "describe isvc/payroll --setup kserve").out


@pytest.mark.parametrize("is_merged", [True, False])
def test_a_cluster_local_host_keeps_answering_when_the_gateways_change(tmp_path, is_merged):
    shared, separate = REPROS[SHARED] / "input.yaml", tmp_path / "separate.yaml"
    separate.write_text(shared.read_text().replace(LOCAL, SEPARATE[LOCAL]))
    new, old = (shared, separate) if is_merged else (separate, shared)
    result = cli_runner.run(
        "preview", "-f", new, "--against", old, "--setup", "kserve", "-o", "human"
    )
    assert ("becomes public" in result.out) == is_merged
    assert "IC3501" not in result.err


def test_describe_does_not_call_a_model_unreachable_behind_an_exposed_local_gateway():
    folder = REPROS["local-gateway-on-public-port"]
    listed = cli_runner.run(
        "get", "isvc", "-A", "-o", "name", "-f", folder / "input.yaml", "--against", "none"
    )
    name = listed.out.split()[0].rpartition("/")[2]
    assert "not checked: cluster-local hosts" in run(folder.name, {}, f"describe isvc/{name}").out


OWN_HEADERS = {"  nodes:": "  requestHeaders: [Authorization]\n  nodes:"}
MODE = "annotations: {serving.kserve.io/deploymentMode: Standard}"
STANDARD = {"}\nspec:\n  predictor": f", {MODE}}}\nspec:\n  predictor"}


def forward(*names):
    """Add a configuration whose router forwards these headers."""
    resources = {"cpuRequest": "1", "cpuLimit": "1", "memoryRequest": "1Gi", "memoryLimit": "1Gi"}
    router = {"image": "router", **resources, "headers": {"propagate": names}}
    config = releases.config("Knative", keys={"router": router})
    start = "apiVersion: security.istio.io/v1"
    return {start: f"{json.dumps(config)}\n---\n{start}"}


@pytest.mark.parametrize(
    ("edits", "setup", "is_denied"),
    [
        ({}, "routes", True),
        (STANDARD, "kserve", True),
        (forward("X-Tenant"), "kserve", True),
        (forward("Authorization"), "kserve", False),
        (OWN_HEADERS, "routes", False),
        (OWN_HEADERS, "kserve", True),
        (OWN_HEADERS, "beside", True),
    ],
)
def test_a_step_gets_the_token_only_if_the_router_forwards_it(edits, setup, is_denied):
    text = (REPROS[GRAPH] / "input.yaml").read_text()
    for old, new in edits.items():
        text = text.replace(old, new)
    flags = ("-f", "-", "--against", "none", "--setup", setup)
    request = ("http://flow.ml.example.com/", "-H", "Authorization: Bearer a", "-d", "{}")
    traced = cli_runner.run("explain", *request, *flags, stdin=text.encode()).out
    checked = cli_runner.run("check", *flags, stdin=text.encode()).out
    assert f"response {403 if is_denied else 200}" in traced
    assert ["drops the header Authorization" in out for out in (traced, checked)] == [is_denied] * 2


def test_a_trace_without_a_body_says_that_the_steps_are_not_checked():
    assert "only -d BODY runs them" in run(GRAPH, {}, "explain http://flow.ml.example.com/").out


def test_a_step_that_the_input_lacks_is_not_checked():
    edits = {"{serviceName: clean}": "{serviceUrl: 'http://other.lab.svc.cluster.local/'}"}
    traced = run(GRAPH, edits, "explain http://flow.ml.example.com/ -d {}").out
    assert "any policy of other.lab.svc.cluster.local" in traced
