"""What happens at the second hop while a service, or the hop itself, is not ready."""

from dataclasses import replace
from datetime import timedelta

import pytest

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions, route_record
from ingressctl.extensions.serving.resources import ENDPOINT_SLICE
from tests.access import builders
from tests.access.builders import NOW
from tests.access.hop_steps import go_live, reconcile
from tests.kingress.builders import build
from tests.properties.exposure_cluster import FORWARDING, HOP, Cluster, configure

each_provider = pytest.mark.parametrize("provider", FORWARDING)


@each_provider
def test_keys_that_arrive_while_a_split_changes_move_the_routes_to_the_hop(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(builders.service(annotations={}, mode="Knative"))
    (component,) = cluster.snapshot.list(KNATIVE_SERVICE)
    status = component["status"]
    for kind in ("RoutesReady", "Ready"):
        status = conditions.set_dependent(status, kind, "Unknown", reason="IngressNotConfigured")
    cluster.snapshot = cluster.snapshot.overlay([{**component, "status": status}])
    cluster.settings = replace(cluster.settings, assume="observed")
    step, plan = reconcile(cluster, builders.service(mode="Knative"))
    assert conditions.get_status(step.status, "Ready") != "True"
    assert not plan.deletes
    assert step.closing <= set(map(ref_of, step.output.objects))
    assert step.closing
    assert step.output.routes


@each_provider
def test_keys_that_arrive_before_a_kingress_is_warm_delete_no_host(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(service := builders.knative_service(annotations={}))
    (ingress,) = cluster.snapshot.list(ingresses.KIND)
    stored = cluster.snapshot.get(ref_of(service))
    protected = {**stored, "metadata": {**stored["metadata"], "annotations": builders.KEYS}}
    cluster.snapshot = cluster.snapshot.overlay([protected])
    go_live(cluster)
    edited = {**ingress, "metadata": {**ingress["metadata"], "generation": 7}}
    step, plan = reconcile(cluster, edited, assume="observed")
    assert not plan.deletes
    assert step.closing
    assert step.closing <= set(map(ref_of, step.output.objects))


@each_provider
def test_a_knative_mode_graph_is_not_ready_while_the_hop_has_no_pod(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(graph := builders.graph("chain", mode="Knative"))
    listed = frozenset({ENDPOINT_SLICE.identity})
    cluster.settings = replace(cluster.settings, assume="observed", listed=listed)
    cluster.apply()
    (ingress,) = cluster.snapshot.list(ingresses.KIND)
    assert conditions.get_reason(ingress["status"], "Ready") == "SecondHopUnavailable"
    assert conditions.get_status(cluster.snapshot.get(ref_of(graph))["status"], "Ready") == "False"


@each_provider
def test_the_model_hosts_route_is_not_recreated_during_an_uninstall(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP, modelHost="models.example.com")
    cluster.apply(service := builders.service(annotations={"ingressctl.dev/models": "small"}))
    namespace, name = HOP.split("/")
    cluster.snapshot = Snapshot.of(obj for obj in cluster.snapshot if ref_of(obj)[2] != namespace)
    go_live(cluster)
    assert not reconcile(cluster, service)[0].shared.created

    hop = build("v1", "Service", name, namespace, meta={"uid": "hop"})
    cluster.snapshot = cluster.snapshot.overlay([hop])
    go_live(cluster)
    created = reconcile(cluster, service)[0].shared.created
    assert {item["metadata"]["ownerReferences"][0]["uid"] for item in created} == {"hop"}


def _start_canary(cluster, service):
    """Make the canary's Deployment available at `NOW`, before the status reports it."""
    stored = cluster.snapshot.get(ref_of(service))
    available = {"type": "Available", "status": "True", "lastUpdateTime": "2026-01-01T00:00:00Z"}
    status = {"availableReplicas": 1, "conditions": [available]}
    cluster.snapshot = cluster.snapshot.overlay(
        [
            {**stored, "status": {**stored["status"], "canaryStatuses": []}},
            *({**item, "status": status} for item in cluster.snapshot.list(DEPLOYMENT)),
        ]
    )


@pytest.mark.parametrize(("age", "is_ready"), [(-0.5, False), (1, False), (2, True)])
def test_a_new_canary_waits_until_the_hops_sidecar_knows_its_pods(age, is_ready, monkeypatch):
    cluster = Cluster("istio", monkeypatch, secondHop=HOP)
    canary = {"trafficPercent": 10, "predictor": {"name": "blue", **builders.POD}}
    cluster.apply(service := builders.service(canary=[canary]))
    _start_canary(cluster, service)
    go_live(cluster)
    step, plan = reconcile(cluster, service, NOW + timedelta(seconds=age), assume="observed")
    assert step.status["canaryStatuses"][0]["ready"] == is_ready
    assert is_ready or plan.requeue_after == 2 - age


@pytest.mark.parametrize("written", ["2025-12-31T23:59:50Z", "2025-12-31T23:58:00Z"])
def test_a_waiting_canary_is_rechecked_after_its_service_left_the_hop(written, monkeypatch):
    cluster = Cluster("istio", monkeypatch, secondHop=HOP)
    canary = {"trafficPercent": 10, "predictor": {"name": "blue", **builders.POD}}
    cluster.apply(builders.service(canary=[canary]))
    opened = builders.service(annotations={}, canary=[canary])
    entry = {"manager": managed_fields.PREFIX, "operation": "Apply", "time": written}
    _start_canary(cluster, opened)
    now = NOW + timedelta(seconds=1)
    cluster.snapshot = cluster.snapshot.overlay(
        {**obj, "metadata": {**obj["metadata"], "managedFields": [entry]}}
        for obj in reconcile(cluster, opened, now, assume="observed")[0].output.objects
    )
    go_live(cluster)
    step, plan = reconcile(cluster, opened, now, assume="observed")
    assert not step.status["canaryStatuses"][0]["ready"]
    assert plan.requeue_after == 1


@pytest.mark.parametrize("hop", [{}, {"secondHop": HOP}], ids=["direct", "hop"])
def test_a_ready_service_publishes_its_public_url_once_the_route_has_settled(hop, monkeypatch):
    cluster = Cluster("istio", monkeypatch, **hop)
    public = builders.service(annotations=builders.KEYS if hop else {})
    labels = {"networking.kserve.io/visibility": "cluster-local"}
    cluster.apply({**public, "metadata": {**public["metadata"], "labels": labels}})
    private = cluster.snapshot.get(ref_of(public))["status"]
    assert private["url"].endswith(".svc.cluster.local")

    public["metadata"]["labels"] = {}
    step, plan = reconcile(cluster, public)
    assert step.status["url"] != private["url"]
    assert (plan.status or private)["url"] == private["url"]
    assert plan.requeue_after == 5

    entry = {"manager": managed_fields.PREFIX, "operation": "Apply", "time": "2026-01-01T00:00:00Z"}
    cluster.snapshot = cluster.snapshot.overlay(
        {**obj, "metadata": {**obj["metadata"], "managedFields": [entry]}}
        for obj in step.output.objects
    )
    _, plan = reconcile(cluster, public, NOW + timedelta(seconds=2))
    assert (plan.status or private)["url"] == private["url"]
    assert plan.requeue_after == 4
    _, plan = reconcile(cluster, public, NOW + timedelta(seconds=6))
    assert plan.status["url"] == step.status["url"]
    assert conditions.get_status(plan.status, "Ready") == "True"


@each_provider
@pytest.mark.parametrize(("age", "is_kept"), [(-1, True), (1, True), (6, False), (-600, False)])
def test_the_hop_serves_a_replaced_host_for_the_settle_time(provider, age, is_kept, monkeypatch):
    cluster = Cluster(provider, monkeypatch, secondHop=HOP)
    cluster.apply(service := builders.service())
    old = cluster.snapshot.get(ref_of(service))["status"]["url"].removeprefix("http://")
    renamed = configure(provider, secondHop=HOP, ingressDomain="new.test")
    cluster.snapshot = cluster.snapshot.overlay(renamed)
    step, _ = reconcile(cluster, service)
    assert step.status["url"].endswith(".new.test")

    stored = cluster.snapshot.get(ref_of(service))
    record = route_record.build_update(stored, step.output.routes)
    entry = {"manager": "any", "subresource": "status", "time": "2026-01-01T00:00:00Z"}
    metadata = {**stored["metadata"], "managedFields": [entry]}
    status = route_record.with_text(step.status, record)
    published = {**stored, "metadata": metadata, "status": status}
    cluster.snapshot = cluster.snapshot.overlay([published, *step.output.objects])
    cluster.snapshot.settle = 5
    step, plan = reconcile(cluster, service, NOW + timedelta(seconds=age))
    inner = {host.name for route in step.output.routes for host in route.hosts()}
    assert (old in inner) == is_kept
    assert (old in str(step.output.objects)) == is_kept
    assert not is_kept or plan.requeue_after <= 6 - age
