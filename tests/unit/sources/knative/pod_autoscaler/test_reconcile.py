"""The PodAutoscaler and Metric reconcilers."""

import pytest

from ingressctl.core.results.probes import ProbeResult
from ingressctl.core.results.scaling import SCALE_REASON, ScrapeFailure
from ingressctl.core.settings import Settings
from ingressctl.core.status import conditions
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.metric import reconcile as metric_reconciler
from tests.unit.sources.knative.pod_autoscaler.cluster import (
    ACTIVATOR,
    NOW,
    Cluster,
    condition,
    find_child,
    get_patched_replicas,
)

HPA = "hpa.autoscaling.knative.dev"


@pytest.fixture
def cluster():
    return Cluster()


@pytest.fixture
def idle(cluster):
    """Provide a revision whose last pod is due for removal."""
    cluster.set_activity(False, age=300)
    cluster.decide(0)
    return cluster


def get_mode(outcome):
    return find_child(outcome, resources.SERVERLESS_SERVICE)["spec"]["mode"]


def get_reason(outcome):
    return outcome.status["annotations"][SCALE_REASON]


def test_a_decision_is_bounded_applied_and_explained(cluster):
    cluster.annotate(max_scale=3)
    cluster.set_activity(True)
    cluster.decide(8)

    outcome = cluster.reconcile()

    assert (get_patched_replicas(outcome), outcome.patches[0].subresource) == (3, "scale")
    assert get_reason(outcome) == "load; the maximum is 3"
    assert outcome.scaling.desired.limit == "max-scale"
    assert get_mode(outcome) == "Serve"


def test_revision_without_ready_pods_reports_the_progress_deadline(cluster):
    cluster.set_activity("Unknown", age=120)
    cluster.set_ready_pods(0)
    cluster.decide(0)

    assert "progress deadline" in get_reason(cluster.reconcile())


def test_an_idle_revision_moves_behind_the_activator_before_it_loses_its_pod(cluster):
    cluster.set_activity(True, age=300)
    cluster.decide(0)

    outcome = cluster.reconcile()

    assert (get_mode(outcome), outcome.patches) == ("Proxy", ())
    assert conditions.get_reason(outcome.status, "Active") == "NoTraffic"


def test_the_last_pod_is_removed_once_every_public_endpoint_is_an_activator(idle):
    idle.autoscaler["spec"]["protocolType"] = "h2c"
    idle.set_public_endpoints(ACTIVATOR, "fd00::2")

    outcome = idle.reconcile()

    assert [probe.endpoint for probe in outcome.probes] == [f"{ACTIVATOR}:8013", "[fd00::2]:8013"]
    assert get_patched_replicas(outcome) == 0


@pytest.mark.parametrize("burst_capacity", [211, -1])
@pytest.mark.parametrize("endpoints", [(), ("10.0.0.1",), (ACTIVATOR, "10.0.0.1")])
def test_the_last_pod_stays_without_activators_in_the_path(idle, endpoints, burst_capacity):
    idle.annotate(target_burst_capacity=burst_capacity)
    idle.set_public_endpoints(*endpoints)

    outcome = idle.reconcile()

    assert outcome.patches == ()
    assert "until an activator answers" in get_reason(outcome)


@pytest.mark.parametrize("result", [None, ProbeResult(False, "answered 400")])
def test_the_last_pod_stays_until_the_probe_passes(idle, result):
    idle.probe = result
    assert idle.reconcile().patches == ()


def test_the_grace_period_counts_from_when_the_activator_entered_the_path(idle):
    idle.set_activity(False, age=1)
    idle.sks["status"]["conditions"].append(condition("ActivatorEndpointsPopulated", True, age=20))

    outcome = idle.reconcile()

    assert (outcome.patches, outcome.requeue_after) == ((), 10)


def test_a_revision_at_zero_needs_no_probe_or_timer(idle):
    idle.deployment["spec"]["replicas"] = 0
    idle.set_ready_pods(0)

    outcome = idle.reconcile()

    assert (outcome.probes, outcome.patches, outcome.requeue_after) == ((), (), None)


@pytest.mark.parametrize("mode", ["Serve", "Proxy"])
def test_without_a_decision_an_active_revision_keeps_its_size_and_mode(cluster, mode):
    cluster.set_activity(True)
    cluster.deployment["spec"]["replicas"] = 5
    cluster.sks["spec"]["mode"] = mode

    outcome = cluster.reconcile()

    assert (get_mode(outcome), outcome.patches) == (mode, ())


def test_without_a_decision_a_starting_revision_is_not_cut_to_its_minimum(cluster):
    cluster.annotate(min_scale=1)
    cluster.deployment["spec"]["replicas"] = 20
    cluster.set_ready_pods(0)
    assert cluster.reconcile().patches == ()


def test_a_change_of_mode_does_not_make_the_revision_unready(cluster):
    cluster.set_activity(True)
    cluster.autoscaler["status"]["conditions"].append(condition("SKSReady", True))
    cluster.sks["metadata"]["generation"] = 2
    assert conditions.get_status(cluster.reconcile().status, "Ready") == "True"


@pytest.mark.parametrize(
    ("replicas", "decided", "patched"), [(5, 1, None), (0, 9, 1), (0, 0, None)]
)
def test_an_invalid_configuration_only_wakes_a_revision(cluster, replicas, decided, patched):
    cluster.config["config-autoscaler"] = {"stable-window": "soon"}
    cluster.set_activity(bool(replicas))
    cluster.deployment["spec"]["replicas"] = replicas
    cluster.decide(decided)

    outcome = cluster.reconcile()

    assert (get_patched_replicas(outcome), outcome.children) == (patched, ())
    assert (
        "stable-window" in conditions.get_condition(outcome.status, "ConfigurationValid")["message"]
    )


@pytest.mark.parametrize("resource", [resources.METRIC, resources.SERVERLESS_SERVICE])
def test_another_owners_object_is_left_alone(cluster, resource):
    cluster.add(resource, cluster.name)
    cluster.decide(4)

    outcome = cluster.reconcile()

    assert (outcome.children, outcome.patches) == ((), ())
    assert conditions.get_reason(outcome.status, "Ready") == "NotOwned"


def test_another_class_is_left_to_its_controller(cluster):
    cluster.annotate(class_="keda.example.com")
    outcome = cluster.reconcile()
    assert (outcome.status, outcome.children, outcome.scaling) == (None, (), None)


@pytest.mark.parametrize(
    ("network", "cluster_ip", "mode", "address"),
    [
        ({}, "10.96.0.7", "auto", "10.96.0.7"),
        (
            {"mesh-compatibility-mode": "Enabled"},
            "None",
            "service",
            "model-private.team.svc.cluster.local",
        ),
        ({"enable-mesh-pod-addressability": "true"}, "10.96.0.7", "passthrough", "10.96.0.7"),
    ],
)
def test_the_scrape_target_follows_the_mesh_settings(cluster, network, cluster_ip, mode, address):
    cluster.config["config-network"] = network
    cluster.add(resources.SERVICE, "model-private", spec={"clusterIP": cluster_ip})
    target = cluster.reconcile().scaling.target
    assert (target.mode, target.address) == (mode, address)


@pytest.mark.parametrize("annotations", [{}, {"min_scale": 3}, {"class_": HPA, "min_scale": 2}])
def test_a_simulation_assumes_that_the_pods_start(annotations):
    cluster = Cluster(settings=Settings(assume="ready"), is_simulated=True)
    cluster.annotate(**annotations)
    cluster.set_ready_pods(0)
    cluster.deployment["spec"]["replicas"] = size = annotations.get("min_scale", 1)
    for _ in range(3):
        cluster.autoscaler["status"] = status = cluster.reconcile().status
        assert conditions.get_status(status, "Ready") == "True"
        assert status["actualScale"] == size


@pytest.mark.parametrize(
    ("metric", "target", "kind", "value"),
    [("queue_depth", 0.5, "pods", "500m"), ("memory", 2048, "resource", "2Gi")],
)
def test_the_hpa_class_has_canonical_exact_targets(cluster, metric, target, kind, value):
    cluster.annotate(class_=HPA, metric=metric, target=target)

    outcome = cluster.reconcile()

    (rule,) = find_child(outcome, resources.HPA)["spec"]["metrics"]
    assert rule[kind]["target"]["averageValue"] == value
    assert (get_mode(outcome), outcome.scaling) == ("Serve", None)


@pytest.mark.parametrize(
    ("failure", "status"), [(None, "True"), (ScrapeFailure("CollectionFailed", "refused"), "False")]
)
def test_a_metric_reports_whether_scraping_works(failure, status):
    cluster = Cluster(failure=failure)
    metric = cluster.add_child(resources.METRIC)
    outcome = metric_reconciler.reconcile(metric, reader=cluster.read(), now=NOW)
    assert conditions.get_status(outcome.status, "Ready") == status


@pytest.mark.parametrize(
    ("uid", "initial_scale", "replicas"), [("old", 1, 1), ("new", 1, None), ("old", 0, None)]
)
def test_a_revision_that_was_restored_at_zero_gets_a_first_pod(uid, initial_scale, replicas):
    cluster = Cluster(config={"config-autoscaler": {"allow-zero-initial-scale": "true"}})
    cluster.add(resources.REVISION, cluster.name, {"uid": "new"})
    cluster.autoscaler["metadata"]["labels"] = {"serving.knative.dev/revisionUID": uid}
    cluster.annotate(initial_scale=initial_scale)
    cluster.set_activity("Unknown", is_initialized=False)
    cluster.deployment["spec"]["replicas"] = 0
    cluster.set_ready_pods(0)
    cluster.decide(0)
    assert get_patched_replicas(cluster.reconcile()) == replicas
