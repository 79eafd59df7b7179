"""`release-rollouts --outage` hands every traffic decision back to KServe."""

import pytest

from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import owner_of
from ingressctl.cluster.rollouts import release_hook
from tests.apiserver import builders
from tests.controller.pinned_objects import CONFIGURATION, KEPT, KSERVICE, ROUTE, Cluster

pytestmark = pytest.mark.asyncio

STABLE, CANARY = ({"name": name, "port": 80} for name in ("iris-predictor", "iris-blue-predictor"))
SPLIT = {"backendRefs": [STABLE | {"weight": 70}, CANARY | {"weight": 30}]}
TAG = {"matches": [{"headers": [{"name": "tag", "value": "blue"}]}], "backendRefs": [CANARY]}


@pytest.fixture
def cluster(server, kubeconfig, monkeypatch):
    monkeypatch.setattr(release_hook, "POLL_SECONDS", 0.01)
    return Cluster(server, kubeconfig)


def put_split_service(server, ready_pods, rules=(TAG, SPLIT), canaries=()):
    service = builders.service("iris")
    service["spec"]["canary"] = [
        {"trafficPercent": 30, "predictor": {"name": name}} for name in canaries
    ]
    server.put(service)
    owner = owner_of(server.get("InferenceService", "iris"))
    reference = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
    reference |= {"name": "iris", "uid": owner.uid, "controller": True}
    metadata = {"name": "iris-predictor", "namespace": "team-a", "ownerReferences": [reference]}
    route = {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute"}
    status = {"replicas": 1, "readyReplicas": ready_pods, "availableReplicas": ready_pods}
    server.put(
        {**route, "metadata": metadata, "spec": {"rules": list(rules)}},
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "status": status},
    )


@pytest.mark.parametrize(
    ("ready_pods", "code", "rules"),
    [(1, 0, [{"backendRefs": [STABLE | {"weight": 100}]}]), (0, 2, [TAG, SPLIT])],
)
async def test_a_ready_predictor_gets_the_share_of_its_canaries(cluster, ready_pods, code, rules):
    put_split_service(cluster.server, ready_pods)
    assert (await cluster.run("release-rollouts", "--outage")).code == code
    assert cluster.server.get("HTTPRoute", "iris-predictor")["spec"]["rules"] == rules


async def test_a_canary_in_the_spec_keeps_its_tag_but_not_its_cookie(cluster):
    cookie = {"name": "cookie", "type": "RegularExpression", "value": "variant=blue"}
    sticky = {"matches": [{"headers": [cookie]}], "backendRefs": [CANARY]}
    put_split_service(cluster.server, 1, (TAG, sticky, SPLIT), ["blue"])
    assert (await cluster.run("release-rollouts", "--outage")).code == 0
    rules = cluster.server.get("HTTPRoute", "iris-predictor")["spec"]["rules"]
    assert rules == [TAG, {"backendRefs": [STABLE | {"weight": 100}]}]


async def test_the_pins_and_the_webhooks_for_edits_are_removed(cluster):
    cluster.add_configuration("release", "rollouts")
    cluster.store("Succeeded", predictor=2)
    assert (await cluster.run("release-rollouts")).code == 2
    assert (await cluster.run("release-rollouts", "--outage")).code == 0
    for kind in (KSERVICE, ROUTE):
        assert not route_pins.get_stable(cluster.server.get(kind, "m-predictor"))
    assert not cluster.server.get(CONFIGURATION, "release", "")
    assert cluster.server.get(CONFIGURATION, KEPT, ""), "a new pin needs it"


async def test_a_fix_that_kserve_has_promoted_since_keeps_its_traffic(cluster):
    cluster.store("Succeeded", predictor=3)
    mark = {"metadata": {"annotations": {route_pins.REDUNDANT_ANNOTATION: "true"}}}
    cluster.server.patch(KSERVICE, "m-predictor", mark)
    cluster.server.patch(ROUTE, "m-predictor", {"spec": {"traffic": [{"percent": 100}]}})
    cluster.server.patch("InferenceService", "m", {"spec": {"predictor": {"minReplicas": 2}}})
    assert (await cluster.run("release-rollouts", "--outage")).code == 0
    assert cluster.get_percents() == {"predictor": None}
