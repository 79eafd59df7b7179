"""The traffic block of a component's Knative Service."""

import pytest

from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import reconcile, service
from tests.unit.specification import Cluster

LATEST = {"latestRevision": True}
PREVIOUS = {"latestRevision": False, "revisionName": "iris-predictor-00001", "tag": "prev"}


def with_new_model(percent):
    return f"spec: {{predictor: {{canaryTrafficPercent: {percent}, containers: [image: new]}}}}"


def get_traffic(cluster):
    return cluster.get("Service", "iris-predictor")["spec"]["traffic"]


@pytest.mark.parametrize(
    ("percent", "traffic"),
    [
        ("null", [LATEST | {"percent": 100}]),
        (0, [LATEST | {"percent": 0}, PREVIOUS | {"percent": 100}]),
        (10, [LATEST | {"percent": 10}, PREVIOUS | {"percent": 90}]),
        (99, [LATEST | {"percent": 99}, PREVIOUS | {"percent": 1}]),
        (100, [LATEST | {"percent": 100}]),
    ],
)
def test_the_rolled_out_revision_gets_what_the_canary_leaves(percent, traffic):
    assert get_traffic(Cluster(mode="Knative").edit(with_new_model(percent))) == traffic


def test_the_first_revision_gets_everything():
    assert knative_traffic.build_targets(10, "", {}) == [LATEST | {"percent": 100}]


def test_tag_routing_names_the_latest_revision():
    manifest = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}"
    assert get_traffic(Cluster(manifest, mode="Knative")) == [
        LATEST | {"percent": 100, "tag": "latest"}
    ]


@pytest.mark.parametrize(
    ("length", "tag"), [(62, "latest"), (63, "latest"), (64, None), (65, None)]
)
def test_a_tag_is_dropped_only_if_its_dns_label_is_too_long(length, tag):
    name = "a" * (length - len("latest--predictor"))
    obj = service(
        {"predictor": {"containers": [{"image": "model:1"}]}},
        name=name,
        annotations={TAG_ANNOTATION: "true"},
    )
    autoscaler = builders.configmap("config-autoscaler", "knative-serving", {})
    outcome = reconcile(obj, autoscaler, mode="Knative")
    desired = builders.child(outcome, "serving.knative.dev/Service", f"{name}-predictor")
    assert desired["spec"]["traffic"][0].get("tag") == tag
    assert (codes.TAG_HOST_TOO_LONG in [item.code for item in outcome.findings]) == (tag is None)


def build_knative_service(image, percent, created, ready, *, is_ready):
    condition = {"type": "ConfigurationsReady", "status": "True" if is_ready else "Unknown"}
    return {
        "metadata": {"name": "m"},
        "spec": {
            "template": {"spec": {"containers": [{"image": image}]}},
            "traffic": knative_traffic.build_targets(percent, "r1", {}),
        },
        "status": {
            "latestCreatedRevisionName": created,
            "latestReadyRevisionName": ready,
            "conditions": [condition],
        },
    }


@pytest.mark.parametrize(
    ("stored", "is_held"),
    [
        pytest.param(("old", None, "r1", "r1", True), False, id="a plain update"),
        pytest.param(("new", None, "r2", "r1", False), False, id="a plain update is starting"),
        pytest.param(("bad", 10, "r2", "r2", True), True, id="a canary is reverted"),
        pytest.param(("bad", 10, "r2", "r1", False), True, id="a starting canary is reverted"),
        pytest.param(("bad", 10, "r1", "r1", False), True, id="before the canary has a revision"),
        pytest.param(("new", 0, "r3", "r2", False), True, id="the revert is starting"),
        pytest.param(("new", 0, "r3", "r1", False), True, id="both are starting"),
        pytest.param(("new", None, "r3", "r2", False), True, id="another controller reverted it"),
        pytest.param(("new", 0, "r3", "r3", True), False, id="the revert is ready"),
        pytest.param(("new", 10, "r2", "r2", False), False, id="a served canary loses its pods"),
        pytest.param(("new", 0, "r2", "r2", False), True, id="a held revision loses its pods"),
    ],
)
def test_traffic_stays_with_the_rolled_out_revision_while_latest_may_be_unwanted(stored, is_held):
    desired = build_knative_service("new", None, "", "", is_ready=False)
    stored = build_knative_service(*stored[:4], is_ready=stored[4])
    traffic = knative_traffic.hold_until_ready(desired, stored, "r1")["spec"]["traffic"]
    shares = {target.get("revisionName", "latest"): target["percent"] for target in traffic}
    assert shares == ({"latest": 0, "r1": 100} if is_held else {"latest": 100})


@pytest.mark.parametrize(("percent", "tag"), [(None, {}), (10, {"tag": "prev"})])
def test_a_hold_keeps_the_latest_target_and_the_tags(percent, tag):
    desired = build_knative_service("new", percent, "", "", is_ready=False)
    stored = build_knative_service("bad", 10, "r2", "r2", is_ready=True)
    assert knative_traffic.hold_until_ready(desired, stored, "r1")["spec"]["traffic"] == [
        {"latestRevision": True, "percent": 0},
        {"latestRevision": False, "revisionName": "r1", "percent": 100, **tag},
    ]


@pytest.mark.parametrize(("observed", "is_held"), [(2, True), (3, False)])
def test_a_ready_condition_of_an_earlier_generation_ends_no_hold(observed, is_held):
    stored = build_knative_service("new", 0, "r2", "r2", is_ready=True)
    stored["metadata"]["generation"], stored["status"]["observedGeneration"] = 3, observed
    assert knative_traffic.can_reach_unwanted_revision(stored, stored, "r1") == is_held


def test_a_tag_is_kept_if_its_host_cannot_be_rendered():
    network = builders.configmap("config-network", "knative-serving", {"tag-template": "{{.Nope}}"})
    manifest = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}"
    assert get_traffic(Cluster(manifest, mode="Knative", objects=[network]))[0]["tag"] == "latest"


TAGS = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}\n"


def test_a_hold_changes_nothing_but_the_percentages():
    desired = build_knative_service("new", None, "", "", is_ready=False)
    desired["spec"]["traffic"] = knative_traffic.build_targets(10, "r1", {TAG_ANNOTATION: "true"})
    stored = build_knative_service("bad", 10, "r2", "r2", is_ready=True)
    held = knative_traffic.hold_until_ready(desired, stored, "r1")
    latest, previous = desired["spec"]["traffic"]
    traffic = [latest | {"percent": 0, "tag": "latest"}, previous | {"percent": 100}]
    assert held == desired | {"spec": desired["spec"] | {"traffic": traffic}}


def test_a_template_whose_revision_failed_is_replaced_without_a_hold():
    stored = build_knative_service("old", None, "r1", "r1", is_ready=True)
    stored["status"]["conditions"][0]["status"] = "False"
    desired = build_knative_service("new", None, "", "", is_ready=False)
    assert not knative_traffic.can_reach_unwanted_revision(desired, stored, "r1")
    stored["status"]["latestCreatedRevisionName"] = "r2"
    assert knative_traffic.can_reach_unwanted_revision(desired, stored, "r1")


def test_a_split_names_both_revisions():
    cluster = Cluster(TAGS, mode="Knative").edit(TAGS + with_new_model(10))
    assert get_traffic(cluster) == [
        LATEST | {"percent": 10, "tag": "latest"},
        PREVIOUS | {"percent": 90},
    ]


@pytest.mark.parametrize(
    ("padding", "tags"), [(42, ["latest", "prev"]), (43, [None, "prev"]), (45, [None, None])]
)
def test_each_tag_is_checked_in_any_label_of_its_host_and_keeps_its_traffic(padding, tags):
    template = "{{.Namespace}}.{{.Name}}" + "x" * padding + ".{{.Domain}}"
    network = builders.configmap("config-network", "knative-serving", {"domain-template": template})
    cluster = Cluster(TAGS, mode="Knative", objects=[network]).edit(TAGS + with_new_model(10))
    traffic = get_traffic(cluster)
    assert [target.get("tag") for target in traffic] == tags
    assert [target["percent"] for target in traffic] == [10, 90]
    assert cluster.codes.count(codes.TAG_HOST_TOO_LONG) == tags.count(None)
