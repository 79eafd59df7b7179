"""Vary the repros of ineffective settings, newer fields and graph steps, to cover their classes."""

import pytest

from tests.cli import cli_runner
from tests.cli.conftest import alone  # noqa: F401
from tests.repros.commands import run
from tests.repros.folders import REPROS

CHECK = "check"
TAGS, FIELDS, STEP = (
    "tag-routing-value-ignored",
    "kserve-021-fields-unknown",
    "graph-step-unreachable",
)
TLS, TIMEOUT = "nginx-tls-redirect", "openshift-timeout-syntax"
TRACING, URL = "tracing: {sampler: always_on}", "oak.lab.svc.cluster.local"
NO_REDIRECT = "name: ledger-api, annotations: {nginx.ingress.kubernetes.io/ssl-redirect: 'false'}"
RUN_GRAPH = "explain http://triage-lab.example.com/ -X POST -d {}"
CASES = [
    (TAGS, {'"True"': '"true"'}, CHECK, "0 warnings", "IC1160"),
    (TAGS, {"Mode: Knative": "Mode: Standard"}, CHECK, "0 errors", "IC1160"),
    (TAGS, {'"True"': '"yes"', "Mode: Knative": "Mode: Standard"}, CHECK, "not a Boolean", "yes"),
    (TAGS, {'enable-tag-routing: "True"': 'stop: "1"'}, CHECK, "not a Boolean", "lower case"),
    (FIELDS, {TRACING: "traceing: {}"}, CHECK, "did you mean tracing", "IC1170"),
    (FIELDS, {TRACING: "minReplicas: 1"}, CHECK, "IC1120", "IC1170"),
    (FIELDS, {TRACING: "warmPool: {size: 1}"}, CHECK, "IC1170", "remove"),
    (FIELDS, {"  predictor:": "  predictor:\n    schedulingGroup: {}"}, CHECK, "Knative's", "IC11"),
    (FIELDS, {}, "check --write routes,workloads", "0 warnings", "IC1120"),
    (STEP, {URL: "oak-predictor.lab"}, CHECK, "0 warnings", "IC7170"),
    (STEP, {URL: "oak-predictor:8080"}, CHECK, "IC7170", "0 warnings"),
    (STEP, {URL: "oak"}, CHECK, "IC7170", "0 warnings"),
    (STEP, {URL: "scoring.elsewhere.svc"}, CHECK, "0 warnings", "IC7170"),
    (STEP, {URL: "api.vendor.example.org"}, CHECK, "0 warnings", "IC7170"),
    (STEP, {'"Standard"': '"Knative"'}, CHECK, "0 errors", "IC7170"),
    (STEP, {}, RUN_GRAPH, "backend is down", "response 200"),
    (STEP, {URL: "oak-predictor.lab"}, RUN_GRAPH, "response 200", "IC7170"),
    (TLS, {}, "explain https://api.bank.test/", "ledger-predictor", "308"),
    (
        TLS,
        {"name: ledger-api": NO_REDIRECT},
        "explain http://api.bank.test/",
        "ledger-predictor",
        "308",
    ),
    (TIMEOUT, {'"300"': "300s"}, CHECK, "0 warnings", "IC3614"),
    (TIMEOUT, {'"300"': "1d"}, CHECK, "0 warnings", "IC3614"),
    (TIMEOUT, {'"300"': "2m30s"}, CHECK, "the default of OpenShift", "0 warnings"),
    (
        "nginx-strict-path-accepted",
        {"Exact": "ImplementationSpecific"},
        CHECK,
        "0 errors",
        "IC4870",
    ),
    (
        "nginx-default-backend-any-host",
        {},
        "explain http://api.bank.test/x",
        "defaultBackend",
        "404",
    ),
    (
        "ambient-network-policy-port",
        {"port: 8080": "port: 15008"},
        CHECK,
        "clients in the cluster",
        "port 15008",
    ),
    ("istio-picker-fix-released", {"1.32.1": "1.31.0"}, CHECK, "IC8214", "0 warnings"),
    (
        "named-runtime-not-in-input",
        {"house-runtime": "kserve-sklearnservr"},
        CHECK,
        "IC3001",
        "0 errors",
    ),
    (
        "domain-selector-lost",
        {"'selector:\n\n    audience: everyone\n\n    '": "'selector: {audience: everyone}'"},
        CHECK,
        "0 errors",
        "config-domain ignores",
    ),
]


@pytest.mark.parametrize(("folder", "edits", "command", "present", "absent"), CASES)
def test_variant(folder, edits, command, present, absent):
    result = run(folder, edits, command)
    assert present in result.out + result.err
    assert absent not in result.out + result.err


@pytest.mark.parametrize(("size", "is_reported"), [(1, False), (2, True)])
def test_only_a_change_to_a_newer_field_is_not_checked(size, is_reported, tmp_path):
    text = (REPROS[FIELDS] / "input.yaml").read_text()
    (tmp_path / "input.yaml").write_text(text.replace(TRACING, "warmPool: {size: 1}"))
    edited = text.replace(TRACING, f"warmPool: {{size: {size}}}").replace("m/1", "m/2")
    result = cli_runner.run("check", "-f", "-", "--against", tmp_path, stdin=edited.encode())
    assert ("IC1701" in result.out) == is_reported
    assert ("spec.warmPool" in result.out) == is_reported
