"""An edit replaces a graph's routers, and the graph is Ready once they all serve it."""

import pytest

from ingressctl.api.refs import ref_of
from tests.unit.sources.kserve.inferencegraph.builders import (
    DEPLOYMENT,
    GRAPH,
    KNATIVE,
    KSERVICE,
    MOUNTED,
    ROUTE,
    Cluster,
    build_ready_cluster,
    config,
    graph,
)

OLD, NEW = {"serviceUrl": "http://a/"}, {"serviceUrl": "http://b/"}
MOUNTS = config({"graphSource": "ConfigMap"})
AVAILABLE = {"type": "Available", "status": "True"}


def edit(cluster, *steps, **fields):
    stored = cluster.get(GRAPH)
    edited = graph(*steps, status=stored["status"], **fields)
    edited["metadata"]["generation"] = stored["metadata"]["generation"] + 1
    cluster.put(edited)
    return cluster.reconcile()


def report(cluster, ref=DEPLOYMENT, conditions=(AVAILABLE,), **status):
    """Set the status of a workload at generation 2, and reconcile."""
    stored = cluster.get(ref)
    status = {"observedGeneration": 2, "conditions": list(conditions), **status}
    cluster.put({**stored, "metadata": {**stored["metadata"], "generation": 2}, "status": status})
    return cluster.reconcile()


def list_changed(step):
    return [ref_of(obj) for obj in step.changes.changed]


@pytest.mark.parametrize("source", ["ConfigMap", "Argument"])
def test_an_edit_is_ready_once_no_old_router_is_left(source):
    cluster = build_ready_cluster(config({"graphSource": source}), graph(OLD))
    template, url = cluster.get(DEPLOYMENT)["spec"]["template"], cluster.url()
    steps = [edit(cluster, NEW)]
    assert cluster.get(DEPLOYMENT)["spec"]["template"] != template
    for status in ({"observedGeneration": 1}, {"replicas": 2, "updatedReplicas": 1}):
        assert cluster.condition("Ready")[:2] == ("Unknown", "RouterUpdating")
        steps.append(report(cluster, **status))
    assert cluster.condition("Ready")[:2] == ("Unknown", "RouterUpdating")
    assert (cluster.url(), bool(cluster.get(ROUTE))) == (url, True)
    assert not [event for step in steps for event in step.outcome.events if event.type == "Warning"]
    report(cluster, replicas=1, updatedReplicas=1)
    assert cluster.condition("Ready")[0] == "True"


def test_a_stuck_update_fails_and_keeps_the_route():
    cluster = build_ready_cluster(MOUNTS, graph(OLD))
    edit(cluster, NEW)
    stuck = {"type": "Progressing", "status": "False", "message": "timed out"}
    for _ in range(2):
        report(cluster, conditions=(AVAILABLE, stuck), replicas=2, updatedReplicas=1)
        assert cluster.condition("Ready")[:2] == ("False", "RouterUpdateFailed")
    assert cluster.get(ROUTE)


def test_routers_are_not_replaced_until_the_routing_changes():
    """The template of a graph that was never edited is the one that earlier releases wrote."""
    cluster = build_ready_cluster(MOUNTS, graph(OLD))
    assert "ingressctl.dev" not in str(cluster.get(DEPLOYMENT)["spec"]["template"]["metadata"])
    assert DEPLOYMENT not in list_changed(edit(cluster, OLD, maxReplicas=5))
    assert cluster.condition("Ready")[0] == "True"


def test_a_restart_of_the_routers_leaves_the_graph_ready():
    cluster = build_ready_cluster(MOUNTS, graph(OLD))
    report(cluster, replicas=2, updatedReplicas=1)
    assert cluster.condition("Ready")[0] == "True"


@pytest.mark.parametrize("compat", ["better", "kserve"])
def test_an_edit_is_not_lost_if_only_the_config_map_was_written(compat):
    cluster = Cluster.of(MOUNTS, graph(OLD, status={}), compat=compat)
    cluster.reconcile()
    before = cluster.get(DEPLOYMENT)
    assert set(list_changed(edit(cluster, NEW))) == {MOUNTED, DEPLOYMENT}
    cluster.put(before)
    assert list_changed(cluster.reconcile()) == [DEPLOYMENT]
    assert not list_changed(cluster.reconcile())


def test_in_knative_mode_an_edit_creates_a_revision_and_keeps_the_url():
    url = "http://pipe.team-a.example.com"

    def report_service(status, **fields):
        report(cluster, KSERVICE, [{"type": "Ready", "status": status}], url=url, **fields)

    cluster = Cluster.of(MOUNTS, graph(OLD, annotations=KNATIVE))
    cluster.reconcile()
    report_service("True")
    assert KSERVICE in list_changed(edit(cluster, NEW, annotations=KNATIVE))
    for status, observed in (("True", 1), ("Unknown", 2)):
        report_service(status, observedGeneration=observed)
        assert (cluster.condition("Ready")[1], cluster.url()) == ("RouterUpdating", url)
    report_service("True")
    assert cluster.condition("Ready")[0] == "True"
