"""A Service's children, its Revisions and its status."""

import pytest

from ingressctl.api.knative import keys
from ingressctl.api.refs import annotations_of
from ingressctl.extensions.serving.resources import CONFIGURATION, KSERVICE, REVISION, ROUTE
from tests.unit.sources.knative.service.cluster import Cluster, pinned, template


def get_latest(cluster):
    status = cluster.get(KSERVICE)["status"]
    return status["latestCreatedRevisionName"], status["latestReadyRevisionName"]


def test_metadata_reaches_the_children_without_creating_a_revision(cluster):
    annotations = {keys.LAST_APPLIED: "{}", keys.ROLLOUT_DURATION[0]: "60s", "note": "a"}
    cluster.put(KSERVICE, metadata={"annotations": annotations}, template=template())
    cluster.settle()
    assert set(annotations_of(cluster.get(CONFIGURATION))) == {"note", keys.ROUTES}
    assert set(annotations_of(cluster.get(ROUTE))) == {"note", keys.ROLLOUT_DURATION[0]}
    assert cluster.list_names(REVISION) == ["model-00001"]
    assert cluster.get_condition(KSERVICE) == ("True", "")


def test_a_service_is_not_ready_until_traffic_has_moved(cluster):
    cluster.put(KSERVICE, template=template("app:2"))
    cluster.reconcile(KSERVICE)
    assert cluster.get_condition(KSERVICE) == ("Unknown", "OutOfDate")
    cluster.settle()
    assert cluster.get_condition(KSERVICE)[0] == "Unknown"
    cluster.report(REVISION, "model-00002")
    cluster.settle()
    assert cluster.get_condition(KSERVICE) == ("Unknown", "TrafficNotMigrated")
    cluster.report(ROUTE, traffic=[pinned("model-00002")])
    cluster.settle()
    assert cluster.get_condition(KSERVICE) == ("True", "")


def test_a_service_is_ready_when_its_route_merges_two_targets(cluster):
    cluster.put(KSERVICE, template=template(), traffic=[pinned("model-00001", 50)] * 2)
    cluster.settle()
    cluster.report(ROUTE, traffic=[pinned("model-00001")])
    cluster.settle()
    assert cluster.get_condition(KSERVICE) == ("True", "")


def test_a_service_becomes_private_while_its_revision_name_is_taken(cluster):
    traffic, private = cluster.get(ROUTE)["spec"], {keys.VISIBILITY: "cluster-local"}
    cluster.put(
        KSERVICE,
        metadata={"labels": private},
        template=template("app:2", "model-00001"),
        traffic=[pinned("model-00001")],
    )
    for resource in (KSERVICE, CONFIGURATION, KSERVICE):
        cluster.reconcile(resource)
    assert cluster.get_condition(KSERVICE, "RoutesReady") == ("False", "RevisionNameTaken")
    assert private.items() <= cluster.get(ROUTE)["metadata"]["labels"].items()
    assert cluster.get(ROUTE)["spec"] == traffic


def test_a_failed_revision_leaves_the_latest_ready_one_and_is_reported_once(cluster):
    cluster.put(KSERVICE, template=template("broken"))
    cluster.settle()
    cluster.report(REVISION, "model-00002", "False", "no such image")
    assert [event.reason for event in cluster.reconcile(CONFIGURATION).events] == [
        "LatestCreatedFailed"
    ]
    assert not cluster.reconcile(CONFIGURATION).events
    cluster.settle()
    assert cluster.get_condition(KSERVICE) == ("False", "RevisionFailed")
    assert get_latest(cluster) == ("model-00002", "model-00001")


@pytest.mark.parametrize(
    ("fields", "path"),
    [
        ({"readinessProbe": {"httpGet": "/ready"}}, "readinessProbe.httpGet"),
        ({"livenessProbe": {"httpGet": {"httpHeaders": "a"}}}, "livenessProbe.httpGet.httpHeaders"),
        ({"env": {"A": "b"}}, "env"),
    ],
)
def test_a_malformed_template_is_reported_and_creates_no_revision(cluster, fields, path):
    cluster.put(KSERVICE, template={"spec": {"containers": [{"image": "app:2", **fields}]}})
    cluster.settle()
    status = cluster.get(KSERVICE)["status"]
    ready = next(item for item in status["conditions"] if item["type"] == "Ready")
    assert ready["status"] == "False"
    assert f"spec.template.spec.containers[0].{path}" in ready["message"]
    assert cluster.list_names(REVISION) == ["model-00001"]
    assert not cluster.reconcile(CONFIGURATION).events


def test_the_latest_ready_revision_moves_back_only_if_it_is_deleted(cluster):
    cluster.deploy("app:2")
    cluster.put(KSERVICE, template=template("app:3"))
    cluster.report(REVISION, "model-00002", "False")
    cluster.settle()
    assert get_latest(cluster) == ("model-00003", "model-00002")
    cluster.delete(REVISION, "model-00002")
    cluster.settle()
    assert get_latest(cluster) == ("model-00003", "model-00001")


@pytest.mark.parametrize(
    ("pod", "count"),
    [
        ({"timeoutSeconds": 300, "serviceAccountName": "", "hostPID": False, "volumes": []}, 1),
        ({"automountServiceAccountToken": False}, 2),
        ({"securityContext": {"runAsUser": 0}}, 2),
    ],
)
def test_only_a_semantic_template_change_creates_a_revision(cluster, pod, count):
    cluster.put(KSERVICE, template=template(**pod))
    cluster.settle()
    assert len(cluster.list_names(REVISION)) == count


def test_new_defaults_create_no_revision(cluster):
    cluster.put(KSERVICE, template=cluster.get(CONFIGURATION)["spec"]["template"])
    cluster.configure("config-defaults", {"revision-cpu-request": "1"})
    cluster.settle()
    assert cluster.list_names(REVISION) == ["model-00001"]


def test_invalid_defaults_block_new_revisions_but_not_a_rollback(cluster):
    cluster.deploy("app:2")
    cluster.configure("config-defaults", {"container-concurrency": "many"})
    cluster.put(KSERVICE, template=template("app:3"), traffic=[pinned("model-00001")])
    cluster.settle()
    assert cluster.get_condition(KSERVICE, "ConfigurationsReady") == ("False", "InvalidConfigMap")
    assert cluster.list_names(REVISION) == ["model-00001", "model-00002"]
    assert cluster.get(ROUTE)["spec"]["traffic"] == [pinned("model-00001", latestRevision=False)]


def test_a_named_revision_is_reused_for_the_same_spec():
    cluster = Cluster()
    for image, name in (("app:1", "model-a"), ("app:2", "model-b"), ("app:1", "model-a")):
        cluster.deploy(image, name)
    assert cluster.list_names(REVISION) == ["model-a", "model-b"]
    assert get_latest(cluster) == ("model-a", "model-a")
    assert cluster.get_condition(KSERVICE) == ("True", "")


def test_traffic_does_not_move_to_a_revision_whose_name_is_taken(cluster):
    cluster.deploy("app:2")
    route = cluster.get(ROUTE)["spec"]
    cluster.put(
        KSERVICE, template=template("app:3", "model-00001"), traffic=[pinned("model-00001")]
    )
    cluster.settle()
    assert cluster.get_condition(KSERVICE, "RoutesReady") == ("False", "RevisionNameTaken")
    assert cluster.get_condition(CONFIGURATION) == ("False", "RevisionFailed")
    assert cluster.get(ROUTE)["spec"] == route


def test_a_recreated_service_waits_for_the_old_revisions_to_be_deleted(cluster):
    for resource in (KSERVICE, CONFIGURATION, ROUTE):
        cluster.delete(resource)
    cluster.put(KSERVICE, template=template("app:2"))
    cluster.settle()
    assert cluster.get_condition(CONFIGURATION) == ("Unknown", "NotOwned")
    cluster.delete(REVISION, "model-00001")
    cluster.settle()
    assert cluster.get(REVISION, "model-00001")["spec"]["containers"][0]["image"] == "app:2"


@pytest.mark.parametrize("resource", [CONFIGURATION, ROUTE], ids=lambda item: item.kind)
def test_another_owners_child_is_left_alone(resource):
    cluster = Cluster()
    cluster.put(resource, foreign=True)
    cluster.put(KSERVICE, template=template())
    cluster.reconcile(KSERVICE)
    assert cluster.get_condition(KSERVICE, f"{resource.kind}sReady") == ("False", "NotOwned")
    assert cluster.get(resource)["spec"] == {"foreign": True}


def test_a_rejected_revision_is_not_reported_as_created(cluster):
    cluster.put(KSERVICE, template=template("app:2"))
    cluster.reconcile(KSERVICE)
    outcome = cluster.reconcile(CONFIGURATION)
    status = outcome.report_rejection(outcome.children[0].ref, "exceeded quota")
    assert status["latestCreatedRevisionName"] == "model-00001"
    assert "exceeded quota" in status["conditions"][0]["message"]


@pytest.mark.parametrize("resource", [KSERVICE, CONFIGURATION], ids=lambda item: item.kind)
def test_a_malformed_template_is_reported_with_its_field(resource):
    cluster = Cluster()
    cluster.put(resource, template=template(timeoutSeconds="long"))
    (fault,) = cluster.reconcile(resource).errors
    assert fault.path == "spec.template.spec.timeoutSeconds"
    assert cluster.get_condition(resource)[0] == "False"
