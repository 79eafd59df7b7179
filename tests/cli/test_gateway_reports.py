"""The commands believe what a gateway has stored in a route's status."""

import json

import pytest
import yaml

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.plan.simulate import engine
from tests.cli.cli_runner import run
from tests.repros.folders import REPROS
from tests.unit.sources.kserve.inferencegraph.builders import NOW

URL = "http://fraud-risk.models.test/v1/models/fraud:predict"
NGINX = "gateway.nginx.org/nginx-gateway-controller"
FAILURES = [
    ({"Accepted": "False"}, "404"),
    ({"Programmed": "False"}, "404"),
    ({"ResolvedRefs": "False"}, "500"),
    ({"PartiallyInvalid": "True"}, "unknown"),
    ({"kgateway.dev/Programmed": "False"}, "unknown"),
    ({"Reconciled": "False"}, "unknown"),
    ({"example.com/Degraded": "True"}, "unknown"),
]
HEALTHY = [
    {"PartiallyInvalid": "False"},
    {"Conflicted": "False"},
    {"Reconciled": "True"},
    {"kuadrant.io/AuthPolicyAffected": "False"},
]


def build_cluster(reported, controller="example.com/unknown", generation=1, parent="edge"):
    text = (REPROS["stored-rejection-ignored"] / "input.yaml").read_text()
    objects = list(yaml.safe_load_all(text.replace("example.com/gateway-controller", controller)))
    for route in (obj for obj in objects if obj["kind"] == "HTTPRoute"):
        route["metadata"]["generation"] = generation
        (entry,) = route["status"]["parents"]
        entry["parentRef"]["name"] = parent
        entry["conditions"] = [
            {"type": name, "status": status, "reason": "Vendor", "observedGeneration": 1}
            for name, status in ({"Accepted": "True", "ResolvedRefs": "True"} | reported).items()
        ]
    return objects


@pytest.fixture
def ask(tmp_path):
    def ask(cluster, *words):
        (tmp_path / "cluster.yaml").write_text(yaml.safe_dump_all(cluster))
        result = run(*words, "--against", tmp_path / "cluster.yaml", "-n", "risk")
        return " ".join((result.out + result.err).split())

    return ask


@pytest.mark.parametrize(("reported", "answer"), FAILURES)
def test_every_command_reports_a_failure(ask, reported, answer):
    cluster = build_cluster(reported)
    assert "[IC4606]" in ask(cluster, "check")
    assert "Vendor" in ask(cluster, "describe", "isvc/fraud")
    explained = ask(cluster, "explain", URL)
    assert "[IC4606]" in explained
    assert answer in explained.lower()


@pytest.mark.parametrize("reported", [{}, *(reported for reported, _ in FAILURES)])
def test_the_controller_reports_a_failure(reported):
    result = engine.run(Snapshot.of(build_cluster(reported)), Settings(assume="ready"), now=NOW)
    (step,) = result.steps
    (ready,) = (item for item in step.status["conditions"] if item["type"] == "IngressReady")
    assert (ready["status"], ready.get("reason")) == (
        ("False", "Vendor") if reported else ("True", None)
    )


def get_ingress_ready(cluster):
    (step,) = engine.run(Snapshot.of(cluster), Settings(assume="ready"), now=NOW).steps
    return conditions.get_status(step.status, "IngressReady")


@pytest.mark.parametrize("reported", HEALTHY)
def test_a_condition_that_is_healthy_when_false_is_no_failure(ask, reported):
    cluster = build_cluster(reported)
    assert "[IC4606]" not in ask(cluster, "check")
    assert "Vendor" not in ask(cluster, "describe", "isvc/fraud")
    assert get_ingress_ready(cluster) == "True"


def test_a_backend_without_pods_is_reported_but_is_not_the_routes_failure(ask):
    cluster = build_cluster({"BackendsAvailable": "False"})
    assert "[IC4606]" in ask(cluster, "check")
    assert get_ingress_ready(cluster) == "True"


@pytest.mark.parametrize(
    ("entries", "is_failed"),
    [
        ([({"sectionName": "http"}, "False")], True),
        ([({"port": 80}, "False")], True),
        ([({"sectionName": "http"}, "True"), ({"sectionName": "other"}, "False")], False),
        ([({}, "True"), ({}, None)], False),
    ],
    ids=["listener", "port", "one-of-two-listeners", "policy-controller"],
)
def test_a_status_need_not_repeat_the_parent_ref(ask, entries, is_failed):
    cluster = build_cluster({})
    for route in (obj for obj in cluster if obj["kind"] == "HTTPRoute"):
        (entry,) = route["status"]["parents"]
        accepted, resolved = entry["conditions"]
        route["status"]["parents"] = [
            entry
            | {"parentRef": entry["parentRef"] | added}
            | {"conditions": [accepted | {"status": status}, resolved] if status else []}
            for added, status in entries
        ]
    assert ("[IC4606]" in ask(cluster, "check")) == is_failed
    assert ("100 %" not in ask(cluster, "explain", URL)) == is_failed
    assert ("Vendor" in ask(cluster, "describe", "isvc/fraud")) == is_failed
    assert get_ingress_ready(cluster) == str(not is_failed)


@pytest.mark.parametrize("other", [{"generation": 2}, {"parent": "removed"}])
def test_a_report_on_another_version_or_gateway_rejects_nothing(ask, other):
    explained = ask(build_cluster({"Accepted": "False"}, **other), "explain", URL)
    assert "100 %" in explained
    assert "[IC4606]" not in explained


def test_acceptance_beats_the_table_of_implementations(ask):
    assert "[IC4604]" in ask(build_cluster({}, NGINX, generation=2), "check")
    assert "[IC4604]" not in ask(build_cluster({}, NGINX), "check")
    assert "100 %" in ask(build_cluster({}, NGINX), "explain", URL)


def test_an_edit_of_the_route_may_fix_its_failure(ask, tmp_path):
    cluster = build_cluster({"Accepted": "False"})
    (service,) = (obj for obj in build_cluster({}) if obj["kind"] == "InferenceService")
    service["spec"]["predictor"]["timeout"] = 7
    (tmp_path / "edit.json").write_text(json.dumps(service))
    previewed = ask(cluster, "preview", "-f", tmp_path / "edit.json")
    assert "[IC4607]" in previewed
    assert "[IC4606]" not in previewed


@pytest.mark.parametrize("reported", [reported for reported, _ in FAILURES])
def test_a_failed_route_fails_no_preview_of_another_service_on_its_host(ask, tmp_path, reported):
    cluster = build_cluster(reported)
    config, service, route = (
        next(obj for obj in cluster if obj["kind"] == kind)
        for kind in ("ConfigMap", "InferenceService", "HTTPRoute")
    )
    template = {"pathTemplate": "/serving/{{ .Namespace }}/{{ .Name }}"}
    config["data"]["ingress"] = json.dumps(json.loads(config["data"]["ingress"]) | template)
    route["metadata"]["name"] = "fraud-path"
    route["spec"]["hostnames"] = ["models.test"]
    prefix = {"type": "PathPrefix", "value": "/serving/risk/fraud"}
    route["spec"]["rules"][0]["matches"] = [{"path": prefix}]
    other = {key: service[key] for key in ("apiVersion", "kind", "spec")}
    (tmp_path / "new.json").write_text(json.dumps(other | {"metadata": {"name": "iris"}}))

    previewed = ask(cluster, "preview", "-f", tmp_path / "new.json")

    assert "models.test/serving/risk/iris" in previewed
    assert "[IC4606]" not in previewed
    assert "fraud-path" in ask(cluster, "check")
