"""`check` finds the callers of an alias that nothing creates, and prints edits that work."""

import json
import re
import shlex
from pathlib import Path

import pytest
import yaml

from tests import builders
from tests.cli.cli_runner import run

EXAMPLE = Path(__file__).parents[2] / "examples/controller/tag-transformer.yaml"
BESIDE = ("--setup", "beside", "--provider", "istio")
ALIAS_URL = "http://iris-incluster.demo.svc.cluster.local/v1/models/iris:predict"


def build(mode="Standard", *, has_transformer=True, has_canary=True):
    """Return the example whose transformer calls the alias."""
    service = yaml.safe_load(EXAMPLE.read_text())
    service["metadata"]["annotations"]["serving.kserve.io/deploymentMode"] = mode
    spec = service["spec"]
    if not has_transformer:
        del spec["transformer"]
    if mode == "Knative" or not has_canary:
        del spec["canary"]
    if mode == "Knative" and has_canary:
        spec["predictor"]["canaryTrafficPercent"] = 0
    return service


def build_graph(*steps):
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": "chain", "namespace": "demo"},
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": list(steps)}}},
    }


def check(objects, *flags, code="IC3619"):
    text = yaml.safe_dump_all([builders.runtime(), *objects])
    result = run("check", "-f", "-", "--against", "none", "-ojson", *flags, stdin=text.encode())
    return [item for item in json.loads(result.out)["findings"] if item["code"] == code]


def apply_printed_edit(obj, finding):
    (command,) = re.findall(r"`(kubectl patch .*)`", finding["help"])
    for operation in json.loads(shlex.split(command)[-1]):
        *parents, last = (
            int(key) if key.isdigit() else key for key in operation["path"].split("/")
        )
        holder = obj
        for key in parents[1:]:
            holder = holder[key]
        holder[last] = operation["value"]


def build_calling_graph():
    return build_graph({"serviceUrl": ALIAS_URL}, {"serviceUrl": ALIAS_URL})


def build_mapping():
    return {
        "apiVersion": "serving.knative.dev/v1beta1",
        "kind": "DomainMapping",
        "metadata": {"name": "iris.example.org", "namespace": "demo"},
        "spec": {"ref": {"apiVersion": "v1", "kind": "Service", "name": "iris-incluster"}},
    }


def build_client(kind, value):
    container = {"name": "app", "image": "app:1", "env": [{"name": "MODEL", "value": value}]}
    return {
        "apiVersion": "apps/v1",
        "kind": kind,
        "metadata": {"name": "shop", "namespace": "web"},
        "spec": {"template": {"spec": {"containers": [container]}}},
    }


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_transformer_needs_the_controller(mode):
    service = build(mode)
    assert not check([service], *BESIDE)
    (finding,) = check([service], "--setup", "kserve")
    assert finding["level"] == "error"
    assert not check([service], "--setup", "kserve", code="IC3609")
    apply_printed_edit(service, finding)
    assert service["spec"]["transformer"]["containers"][0]["args"] == [
        "--predictor_host=iris-predictor.demo"
    ]


@pytest.mark.parametrize("build_caller", [build_calling_graph, build_mapping])
def test_the_printed_edit_moves_a_caller_to_the_predictor(build_caller):
    service, caller = build(has_transformer=False), build_caller()
    assert not check([service, caller], *BESIDE)
    (finding,) = check([service, caller], "--setup", "kserve")
    apply_printed_edit(caller, finding)
    assert "iris-predictor" in str(caller)
    assert not check([service, caller], "--setup", "kserve")


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet"])
@pytest.mark.parametrize(
    ("value", "count"), [(ALIAS_URL, 1), ("iris-incluster.demo:9000", 1), ("iris-incluster", 0)]
)
def test_a_workload_of_another_namespace_is_found_by_its_text(kind, value, count):
    objects = [build(has_transformer=False), build_client(kind, value)]
    found = check(objects, "--setup", "kserve")
    assert [item["help"] for item in found] == ["replace the host with iris-predictor.demo"] * count


def test_a_workload_does_not_make_the_controller_create_an_alias():
    service = build(has_transformer=False, has_canary=False)
    objects = [service, build_client("Deployment", ALIAS_URL)]
    (finding,) = check(objects, *BESIDE)
    assert "ingressctl.dev/split-in-cluster" in finding["message"]
    service["metadata"]["annotations"]["ingressctl.dev/split-in-cluster"] = "true"
    assert not check(objects, *BESIDE)


def test_a_graph_gets_no_alias_in_knative_mode():
    objects = [build("Knative", has_transformer=False), build_calling_graph()]
    (finding,) = check(objects, *BESIDE)
    assert "only for its own transformer" in finding["message"]


def test_a_users_own_service_of_that_name_is_no_alias():
    own = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "iris-incluster", "namespace": "demo"},
        "spec": {"selector": {"app": "proxy"}, "ports": [{"port": 80}]},
    }
    assert not check([build(), own], "--setup", "kserve")


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_advice_names_the_alias_only_with_its_controller(mode):
    service = build(mode)
    del service["spec"]["transformer"]["containers"][0]["args"]
    text = yaml.safe_dump_all(
        [builders.runtime(), service, build_graph({"serviceName": "iris"})]
    ).encode()
    command = ("check", "-f", "-", "--against", "none", "--show-all")
    assert "incluster" not in run(*command, "--setup", "kserve", stdin=text).out
    guessed = run(*command, "--provider", "istio", stdin=text).out
    assert "iris-incluster.demo (only where ingressctl's controller runs)" in guessed


def test_a_new_service_that_names_its_alias_is_predicted_to_be_ready():
    assert check([build()], *BESIDE, code="IC5741") == []
