from dataclasses import replace

import pytest

from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.serving.resources import ENDPOINTS, KINGRESS, REVISION, ROUTE, SERVICE
from ingressctl.sources.knative.route import reconcile
from tests.unit.sources.knative.route.cluster import GATEWAY, LATEST, PRIVATE, Cluster

CLASS = "networking.knative.dev/ingress.class"
PREVIEW = {"revisionName": "iris-1", "tag": "preview"}


@pytest.fixture
def cluster():
    cluster = Cluster()
    cluster.route(LATEST, PREVIEW)
    cluster.serve()
    return cluster


def test_a_route_reports_its_urls_and_labels_its_revision(cluster):
    status = cluster.get(ROUTE)["status"]
    assert cluster.get_condition() == ("True", "")
    assert status["url"] == "http://iris.ml.example.com"
    assert status["address"] == {"url": "http://iris.ml.svc.cluster.local"}
    assert status["traffic"][1]["url"] == "http://preview-iris.ml.example.com"
    assert cluster.get(SERVICE)["spec"]["externalName"] == GATEWAY["domainInternal"]
    labels = cluster.get(REVISION, "iris-1")["metadata"]["labels"]
    assert labels["serving.knative.dev/routingState"] == "active"


def test_the_reconcile_that_changes_the_kingress_is_not_ready(cluster):
    route = cluster.get(ROUTE)
    changed = {**route, "spec": {"traffic": [LATEST]}}
    reads = Reader(cluster.snapshot, cluster.settings, providers={})
    status = reconcile.reconcile(changed, reader=reads, now=cluster.now).status
    assert status["conditions"][-1]["reason"] == "IngressNotConfigured"


def test_empty_fields_in_the_stored_kingress_do_not_block_readiness(cluster):
    cluster.apply(KINGRESS, spec={"tls": []})
    assert cluster.get_condition() == ("True", "")


def test_a_bad_target_keeps_the_previous_traffic(cluster):
    before = cluster.get(KINGRESS)
    cluster.route({"revisionName": "typo", "percent": 100})
    assert cluster.get_condition() == ("False", "RevisionMissing")
    assert cluster.get(KINGRESS) == before
    assert cluster.get(SERVICE, "preview-iris")


@pytest.mark.parametrize(
    ("name", "data"),
    [
        ("config-network", {"rolloutDuration": "soon"}),
        ("config-network", {"domain-template": "{{.Nome}}"}),
        ("config-network", {"domain-template": "{{.Name}}"}),
        ("config-domain", {"example.com": "selector: ["}),
    ],
)
def test_invalid_configuration_is_reported_and_changes_nothing(cluster, name, data):
    before = cluster.get(KINGRESS)
    cluster.configure(name, data)
    assert cluster.get_condition() == ("False", "ErrorConfig")
    assert cluster.get(KINGRESS) == before
    cluster.configure(name, dict.fromkeys(data, "" if name == "config-domain" else None))
    assert cluster.get_condition() == ("True", "")


def test_an_invalid_http_protocol_annotation_is_reported(cluster):
    cluster.route(annotations={"networking.knative.dev/http-protocol": "secure"})
    assert cluster.get_condition("IngressReady") == ("False", "ErrorConfig")
    assert cluster.get(SERVICE, "preview-iris")


@pytest.mark.parametrize("resource", [SERVICE, ENDPOINTS, KINGRESS])
def test_objects_of_other_owners_are_left_alone(resource):
    cluster = Cluster()
    cluster.apply(resource, spec={})
    before = cluster.get(resource)
    cluster.route(labels=PRIVATE)
    assert cluster.get_condition() == ("False", "NotOwned")
    assert [obj for kind in (SERVICE, ENDPOINTS, KINGRESS) if (obj := cluster.get(kind))] == [
        before
    ]


def test_placeholders_follow_the_gateway_address_and_the_tags(cluster):
    cluster.serve(address={"ip": "10.0.0.1"})
    assert cluster.get(SERVICE)["spec"]["clusterIP"] == "None"
    assert cluster.get(ENDPOINTS, "preview-iris")["subsets"][0]["addresses"] == [{"ip": "10.0.0.1"}]
    cluster.route()
    assert not cluster.get(SERVICE, "preview-iris")
    assert not cluster.get(ENDPOINTS, "preview-iris")
    cluster.serve()
    assert cluster.get(SERVICE)["spec"]["type"] == "ExternalName"
    assert not cluster.get(ENDPOINTS)


@pytest.mark.parametrize(
    ("served", "configured", "annotated", "expected"),
    [
        (None, "", "", "istio.ingress.networking.knative.dev"),
        (["a", "b"], "", "", "istio.ingress.networking.knative.dev"),
        (["a"], "", "", "a"),
        (["a"], "b", "", "b"),
        (["a"], "b", "c", "c"),
    ],
)
def test_ingress_class(served, configured, annotated, expected):
    cluster = Cluster({"ingress-class": configured}, ingress_classes=served and frozenset(served))
    cluster.route(annotations={"networking.knative.dev/ingress-class": annotated})
    assert cluster.get(KINGRESS)["metadata"]["annotations"][CLASS] == expected


@pytest.mark.parametrize(
    ("served", "configured", "expected"),
    [("ab", "", "a"), ("", "", "a"), ("b", "", "b"), ("ab", "b", "b")],
)
def test_an_existing_ingress_keeps_its_class_while_it_is_served(served, configured, expected):
    cluster = Cluster(ingress_classes=frozenset("a"))
    cluster.route()
    cluster.settings = replace(cluster.settings, ingress_classes=frozenset(served))
    cluster.configure("config-network", {"ingress-class": configured})
    assert cluster.get(KINGRESS)["metadata"]["annotations"][CLASS] == expected


@pytest.mark.parametrize(
    "traffic",
    [
        [{**LATEST, "percent": 0}, {"revisionName": "iris-1"}],
        [LATEST, {"revisionName": "iris-1", "percent": 10}],
        [{**LATEST, "percent": 110}, {"revisionName": "iris-1", "percent": -10}],
        [{**LATEST, "tag": "a"}, {"revisionName": "iris-1", "tag": "b.c"}],
    ],
)
def test_traffic_that_bypassed_the_webhook_does_not_replace_a_working_ingress(cluster, traffic):
    cluster.release("iris-2")
    before = cluster.get(KINGRESS)
    cluster.route(*traffic)
    assert cluster.get(KINGRESS) == before
    assert cluster.get_condition() == ("False", "InvalidTraffic")


def test_a_reconcile_lists_nothing(cluster):
    lookups = {lookup.what for lookup in cluster.steps["iris"].lookups}
    assert lookups <= {"get", "manifest", "owned", "config"}


def test_a_deleted_route_only_drops_the_finalizer_of_knative(cluster):
    route = cluster.get(ROUTE)
    deleted = {**route, "metadata": {**route["metadata"], "deletionTimestamp": "now"}}
    reads = Reader(Snapshot({}), cluster.settings, providers={})
    outcome = reconcile.reconcile(deleted, reader=reads, now=cluster.now)
    assert outcome.finalizers.remove == ("routes.serving.knative.dev",)
    assert (outcome.children, outcome.patches, outcome.status) == ((), (), None)
