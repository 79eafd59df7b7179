"""Vary the repros about mesh policies, namespace selectors and labels."""

import pytest

from tests.cli.conftest import alone  # noqa: F401
from tests.repros.commands import run

AMBIENT, MERGE = "ambient-policy-with-methods", "destination-rules-merge"
SELECTOR = "unknown-namespace-refused"
DENY_ADMIN = {"action: ALLOW": "action: DENY", "methods: [POST]": "paths: [/admin]"}
SIDECAR = {"istio.io/dataplane-mode: ambient": "istio-injection: enabled"}
AT_WAYPOINT = {"action: ALLOW": "targetRefs: [{kind: Service, name: fraud-predictor}]"}
BY_NAME = "kubernetes.io/metadata.name"


def assert_output(repro, edits, command="check", *, has, lacks):
    """Run a command on a repro, after replacing each key of `edits` in its input."""
    result = run(repro, edits, command)
    assert has in result.out + result.err
    assert lacks not in result.out + result.err


def test_an_ambient_policy_with_methods_needs_a_waypoint():
    assert_output(AMBIENT, {}, has="only a waypoint", lacks="add an ALLOW")


def test_a_trace_says_that_ztunnel_cannot_match_methods():
    command = "explain -X POST http://fraud-payments.acme.io/v1/models/fraud:predict"
    assert_output(AMBIENT, {}, command, has="ztunnel cannot match", lacks="only allows")


def test_an_ambient_denial_by_path_is_an_error():
    assert_output(AMBIENT, DENY_ADMIN, has="IC5904", lacks="0 errors")


@pytest.mark.parametrize(
    "edits",
    [DENY_ADMIN | SIDECAR, {"methods: [POST]": "ports: ['8080']"}, AT_WAYPOINT],
    ids=["with-sidecars", "only-ports", "at-a-waypoint"],
)
def test_a_policy_that_the_mesh_can_enforce_is_no_error(edits):
    assert_output(AMBIENT, edits, has="0 errors", lacks="IC5904")


def test_merged_destination_rules_name_the_one_with_the_traffic_policy():
    assert_output(MERGE, {}, has="payments/b-tls sets", lacks="a-subsets")


def test_the_traffic_policy_of_the_older_destination_rule_wins():
    policy = {"  subsets:": "  trafficPolicy: {loadBalancer: {simple: RANDOM}}\n  subsets:"}
    assert_output(MERGE, policy, has="0 errors", lacks="IC5901")


def test_a_listener_is_assumed_to_select_an_unknown_namespace():
    assert_output(SELECTOR, {}, has="info [IC5010]", lacks="IC5009")
    command = "explain http://elm-lab.example.com/"
    assert_output(SELECTOR, {}, command, has="elm-predictor", lacks="404")


def test_a_listener_refuses_a_known_namespace_without_its_label():
    model = "apiVersion: serving.kserve.io"
    namespace = "apiVersion: v1\nkind: Namespace\nmetadata: {name: lab}"
    assert_output(SELECTOR, {model: f"{namespace}\n---\n{model}"}, has="IC5009", lacks="IC5010")


def test_a_selector_by_name_needs_no_namespace_object():
    other_name = {"'true'}": f"'true', {BY_NAME}: other}}"}
    assert_output(SELECTOR, other_name, has="IC5009", lacks="IC5010")
    own_name = {"gateway-access: 'true'": f"{BY_NAME}: lab"}
    assert_output(SELECTOR, own_name, has="0 errors", lacks="IC5010")


def test_an_annotations_key_is_unknown_as_a_label():
    edits = {"annotations:": "labels:"}
    assert_output("misspelt-tag-routing", edits, has="no such label", lacks="IC1150")


def test_a_visibility_label_with_an_unknown_value_is_reported():
    edits = {"exposed": "public"}
    assert_output("exposed-label-called-useless", edits, has="IC1113", lacks="IC1110")
