"""An answer that rests on an assumption says so, and a KServe user learns where it differs."""

import json
import re
import shlex

import pytest
import yaml

from ingressctl.api.kserve import kserve_controller
from tests.cli.cli_runner import run
from tests.cli.manifests import service, write
from tests.repros.commands import run as run_repro
from tests.unit.plan.installation.objects import controller, deployment

KSERVE = ("--setup", "kserve")
OFFLINE = ("-f", "a.yaml", "--against", "none")
PREDICT = "/v1/models/iris:predict"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def build_config(namespace="kserve", domain="example.com"):
    ingress = {"ingressGateway": "knative-serving/knative-ingress-gateway", "ingressDomain": domain}
    ingress["localGateway"] = "knative-serving/knative-local-gateway"
    ingress["localGatewayService"] = "knative-local-gateway.istio-system.svc.cluster.local"
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": namespace},
        "data": {"ingress": json.dumps(ingress), "deploy": '{"defaultDeploymentMode": "Knative"}'},
    }


def build_kserve(namespace):
    return deployment(kserve_controller.NAME, kserve_controller.LABELS, namespace=namespace)


@pytest.mark.parametrize(
    ("mode", "host", "others"),
    [
        ("Knative", "iris.lab.ml.acme.io", []),
        ("Knative", "iris-predictor.lab.acme.io", [build_config()]),
        ("Standard", "iris-lab.acme.io", []),
    ],
)
def test_a_real_domain_gets_no_404_and_its_help_works(tmp_path, mode, host, others):
    write(tmp_path / "a.yaml", service(mode=mode), *others)
    args = ("explain", f"http://{host}{PREDICT}", *OFFLINE, *KSERVE)
    out = run(*args).out
    assert "the domain example.com is only assumed" in out
    assert "404" not in out
    override = re.search(r"add (--set \S+)", out)[1]
    assert "s3://m/1" in run(*args, *shlex.split(override)).out


@pytest.mark.parametrize(
    ("host", "others"),
    [("iris-lab.acme.io", [build_config()]), ("irs-lab.example.com", []), ("iris.lab.svc", [])],
)
def test_a_404_that_needs_no_assumed_domain_stays_one(tmp_path, host, others):
    write(tmp_path / "a.yaml", service(), *others)
    out = run("explain", f"http://{host}/", *OFFLINE, *KSERVE).out
    assert "404" in out
    assert "assumed" not in out


@pytest.mark.parametrize(("mode", "is_assumed"), [("Knative", True), ("Standard", False)])
def test_the_setup_line_has_knatives_domain_beside_a_real_configuration(tmp_path, mode, is_assumed):
    write(tmp_path / "a.yaml", service(mode=mode), build_config())
    assert ("the domain example.com" in run("get", "routes", *OFFLINE).err) == is_assumed


@pytest.mark.parametrize("address", ["192.0.2.1", "localhost:8080", "[::1]", "a1.elb.example.net"])
def test_a_gateways_address_gets_the_host_of_the_model_in_the_path(tmp_path, address):
    write(tmp_path / "a.yaml", service("oak"), service(), service("elm"))
    assert (
        "send -H 'Host: iris-lab.example.com'"
        in run("explain", f"http://{address}{PREDICT}", *OFFLINE).out
    )


@pytest.mark.parametrize(
    ("class_name", "is_known"),
    [("agentgateway.dev/agentgateway", False), ("istio.io/gateway-controller", True)],
)
def test_an_unknown_match_order_is_stated(class_name, is_known):
    edits = {"agentgateway.dev/agentgateway": class_name}
    folder = "agentgateway-prefix-called-unreachable"
    trace = run_repro(folder, edits, "explain http://chat-ml.example.com/v1/chat/completions")
    assert ("unknown: HTTPRoute ml/override rules[0] also matches" not in trace.out) == is_known
    assert ("IC2205" not in run_repro(folder, edits, "check").out) == is_known


@pytest.mark.parametrize(
    ("port", "edits", "expected"),
    [
        (":80", {}, "mood-predictor-00001"),
        (":9000", {}, "has no port 9000"),
        (":9000", {"knative-local-gateway, namespace: istio-system": "b"}, "unknown: "),
    ],
)
def test_an_in_cluster_port_must_be_one_of_the_local_gateways(port, edits, expected):
    command = f"explain http://mood-predictor.ml{port}/ --setup kserve"
    assert expected in run_repro("in-cluster-port-ignored", edits, command).out


@pytest.mark.parametrize("has_kserve", [True, False])
def test_a_configuration_in_another_namespace(tmp_path, has_kserve):
    installed = [build_kserve("kubeflow")] if has_kserve else []
    write(tmp_path / "old.yaml", service(), build_config("kubeflow"), *installed)
    write(tmp_path / "a.yaml", service(), build_config("kserve", "acme.io"))
    result = run("preview", "-f", "a.yaml", "--against", "old.yaml", "-o", "traffic", *KSERVE)
    assert ("IC1171" in result.err) == has_kserve
    assert ("iris-lab.acme.io" in result.out) != has_kserve
    assert ("that the controller reads namespace kserve" in result.err) != has_kserve


@pytest.mark.parametrize("has_copy", [False, True])
def test_a_network_layer_leaves_the_configuration_to_kserve(api, tmp_path, has_copy):
    layer = controller("--controllers=-inferenceservice", "--knative-ingress-class=istio")
    api.manifests += [build_kserve("kubeflow"), layer, build_config("kubeflow", "acme.io")]
    write(tmp_path / "a.yaml", service(), *([build_config()] if has_copy else []))
    kubeconfig = api.kubeconfig(tmp_path / "kubeconfig")
    result = run("preview", "-f", "a.yaml", "--kubeconfig", kubeconfig, "--no-server-dry-run")
    assert "iris-lab.acme.io" in result.out
    assert ("IC1171" in result.err) == has_copy


@pytest.mark.parametrize("managers", [[], [{"manager": "kubectl", "operation": "Apply"}]])
def test_a_dump_without_field_managers_is_an_assumption(tmp_path, managers):
    stored = service()
    stored["metadata"] |= {"uid": "1", "managedFields": managers}
    write(tmp_path / "dump.yaml", stored)
    write(tmp_path / "a.yaml", service(uri="s3://m/2"))
    err = run("preview", "-f", "a.yaml", "--against", "dump.yaml").err
    assert ("no other writers" in err) == (not managers)


def build_with(mode, metadata=None, **spec):
    obj = service(mode=mode)
    obj["spec"] |= spec
    for key, values in (metadata or {}).items():
        obj["metadata"][key] = obj["metadata"].get(key, {}) | values
    return obj


CANARY = [{"trafficPercent": 10, "predictor": {"name": "b", **service()["spec"]["predictor"]}}]
KSERVE_LABEL = {"labels": {"networking.kserve.io/visibility": "cluster-local"}}
TAGS = {"annotations": {"serving.kserve.io/enable-tag-routing": "true"}}
SPLIT = {"annotations": {"ingressctl.dev/split-in-cluster": "true"}}


@pytest.mark.parametrize(
    ("obj", "name"),
    [
        (build_with("Standard", canary=CANARY), "spec.canary"),
        (build_with("Knative", KSERVE_LABEL), "the label networking.kserve.io/visibility"),
        (build_with("Knative", TAGS), "the tag header"),
        (build_with("Standard", SPLIT), "ingressctl.dev/split-in-cluster"),
        (build_with("Standard", KSERVE_LABEL), None),
        (build_with("Knative"), None),
    ],
)
def test_the_default_setup_names_what_kserve_treats_differently(tmp_path, obj, name):
    write(tmp_path / "a.yaml", obj)
    notices = re.findall(
        r"notice: (.*) works differently.*--setup kserve", run("check", *OFFLINE).err
    )
    assert notices == ([name] if name else [])
    for flags in (KSERVE, ("--provider", "istio")):
        assert "differently" not in run("check", *OFFLINE, *flags).err


@pytest.mark.parametrize(
    ("setup", "is_told"), [("kserve", True), (None, True), ("ingressctl", False)]
)
def test_up_names_what_the_projects_setup_lacks(tmp_path, setup, is_told):
    write(tmp_path / "a.yaml", build_with("Standard", canary=CANARY))
    if setup:
        (tmp_path / ".ingressctl.yaml").write_text(yaml.safe_dump({"controller": {"setup": setup}}))
    err = run("up", "-f", "a.yaml", "--dump").err
    assert ("spec.canary works differently on KServe alone" in err) == is_told
    assert "--setup" not in err


def test_a_policy_must_admit_the_gateway_only_if_the_activator_leaves_the_path():
    folder = "policy-ignores-activator-in-path"
    assert "IC5904" in run_repro(folder, {'capacity: "-1"': 'capacity: "0"'}, "check").out
    assert "IC5904" in run_repro(folder, {"[ml, knative-serving]": "[ml]"}, "check").out


def test_kourier_is_not_called_ingressctls_gateway():
    command = "explain http://fraud-predictor.pay.example.com/ --setup kserve"
    assert (
        "at Kourier's public gateway" in run_repro("kourier-under-istio-route-b", {}, command).out
    )
