"""In Knative mode, a tag header selects a revision by the Host for the local gateway."""

import pytest

from ingressctl.core.model import ANY, RewriteHost
from tests.unit.specification import Cluster

TAGS = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}\n"
CANARY = "spec: {predictor: {canaryTrafficPercent: 10, containers: [image: 'model:2']}}"


@pytest.mark.parametrize(
    ("manifest", "tag", "name"),
    [
        (TAGS + CANARY, "latest", "latest-iris-predictor"),
        (TAGS + CANARY, "prev", "prev-iris-predictor"),
        (CANARY, "prev", "iris-predictor"),
    ],
    ids=["latest", "prev", "no tag routing"],
)
def test_a_tag_selects_the_host_of_its_revision(manifest, tag, name):
    cluster = Cluster(mode="Knative").edit(manifest)
    hop = cluster.send("http://iris.demo.example.com/", {"knative-serving-tag": tag})
    assert hop.host == f"{name}.demo.svc.cluster.local"


@pytest.mark.parametrize(
    ("manifest", "tag"), [(TAGS + CANARY, "other"), (TAGS, "prev")], ids=["unknown", "no canary"]
)
def test_a_tag_that_knative_does_not_serve_is_refused(manifest, tag):
    cluster = Cluster(mode="Knative").edit(manifest)
    hop = cluster.send("http://iris.demo.example.com/", {"knative-serving-tag": tag})
    assert hop.rule.status == 400


def test_the_host_of_a_tag_has_no_rule_for_the_header_of_another():
    """During a move, the service's own route serves the hosts of its tags at the other gateway."""
    move = {"additionalProviders": ["istio"]}
    cluster = Cluster(mode="Knative", provider="gateway_api", ingress=move).edit(TAGS + CANARY)
    groups = (group for route in cluster.build_routes(TAGS + CANARY) for group in route.groups)
    rules = {group.hosts[0].name: group.rules for group in groups}
    assert {rule.tag for rule in rules["iris-predictor.demo.example.com"]} == {"", "latest", "prev"}
    [rule] = rules["prev-iris-predictor.demo.example.com"]
    assert rule.matches == ANY
    assert rule.filter(RewriteHost).host == "prev-iris-predictor.demo.svc.cluster.local"
