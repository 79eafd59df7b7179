"""A failing graph keeps its objects, and never becomes public."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw, owner_of
from tests.unit.sources.kserve.inferencegraph.builders import (
    DEPLOYMENT,
    GRAPH,
    KNATIVE,
    KSERVICE,
    ROUTE,
    SERVICE,
    Cluster,
    build_ready_cluster,
    config,
    graph,
    service,
)


@pytest.mark.parametrize(
    ("ingress", "why"),
    [
        ("{", "unable to parse"),
        ('{"ingressDomain": "x.org"}', "ingressGateway"),
        ('{"ingressGateway": "a/b", "domainTemplate": "{{ .Foo }}"}', "Foo"),
    ],
)
def test_kserve_makes_nothing_without_a_host(ingress: str, why: str) -> None:
    broken = config()
    broken = {**broken, "data": {**broken["data"], "ingress": ingress}}
    step = Cluster.of(broken, graph(), compat="kserve").reconcile()
    assert step.changes.created == ()
    (fault,) = step.errors
    assert why in fault.message


PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}


def broken(**data: str | None) -> Raw:
    """The configuration with these keys replaced. None removes a key."""
    good = config()
    kept = {key: text for key, text in {**good["data"], **data}.items() if text is not None}
    return {**good, "data": kept}


FAULTS: dict[str, Raw] = {
    "the router key is no JSON": broken(router="{"),
    "there is no router key": broken(router=None),
    "the ingress key is no JSON": broken(ingress="{"),
    "the deploy key has no such mode": broken(deploy='{"defaultDeploymentMode": "Maybe"}'),
}


@pytest.mark.parametrize("fault", FAULTS)
def test_graph_that_becomes_private_loses_its_route_despite_errors(fault: str) -> None:
    cluster = build_ready_cluster()
    cluster.put(FAULTS[fault], graph(labels=PRIVATE, status=cluster.get(GRAPH)["status"]))
    cluster.reconcile()
    assert cluster.get(ROUTE) is None
    assert cluster.get(DEPLOYMENT) is not None, "nothing else goes after a failure"


@pytest.mark.parametrize("fault", FAULTS)
def test_public_graph_keeps_its_route_despite_errors(fault: str) -> None:
    cluster = build_ready_cluster()
    cluster.put(FAULTS[fault])
    cluster.reconcile()
    assert cluster.get(ROUTE) is not None


def test_waiting_private_graph_has_no_public_url() -> None:
    cluster = build_ready_cluster()
    status = cluster.get(GRAPH)["status"]
    cluster.put(graph({"serviceName": "nobody"}, labels=PRIVATE, status=status))
    cluster.reconcile()
    assert cluster.get(ROUTE) is None
    assert not cluster.url()


def test_a_private_graph_whose_spec_cannot_be_read_loses_its_route() -> None:
    cluster = build_ready_cluster()
    unreadable = graph(labels=PRIVATE, status=cluster.get(GRAPH)["status"])
    cluster.put({**unreadable, "spec": {"nodes": 5}})
    cluster.reconcile()
    assert cluster.get(ROUTE) is None


def test_in_knative_mode_the_label_follows_while_the_graph_waits() -> None:
    """Knative publishes the graph according to its Knative Service's label."""
    cluster = Cluster.of(config(), service(), graph({"serviceName": "iris"}, annotations=KNATIVE))
    cluster.reconcile()
    before = cluster.get(KSERVICE)
    private = {"networking.knative.dev/visibility": "cluster-local"}
    waiting = graph({"serviceName": "nobody"}, annotations=KNATIVE, labels=private)
    cluster.put({**waiting, "status": cluster.get(GRAPH).get("status") or {}})
    cluster.reconcile()
    after = cluster.get(KSERVICE)
    assert after["metadata"]["labels"] == before["metadata"]["labels"] | private
    assert after["spec"]["template"] == before["spec"]["template"]
    assert cluster.reconcile().changes.is_empty


@pytest.mark.parametrize(("compat", "label"), [("better", "cluster-local"), ("better,-Q46", None)])
def test_in_knative_mode_the_label_of_standard_mode_hides_too(
    compat: str, label: str | None
) -> None:
    """Knative reads only its own label, so the Knative Service gets that one."""
    private = graph(annotations=KNATIVE, labels=PRIVATE)
    cluster = Cluster.of(config(), private, compat=compat)
    cluster.reconcile()
    labels = cluster.get(KSERVICE)["metadata"]["labels"]
    assert labels.get("networking.knative.dev/visibility") == label


@pytest.mark.parametrize("address", ["ftp://iris.team-a.svc", "nothing", "http://"])
def test_unusable_service_address_is_reported(address: str) -> None:
    cluster = Cluster.of(config(), service(address=address), graph({"serviceName": "iris"}))
    cluster.reconcile()
    assert cluster.condition("ServicesResolved")[:2] == ("False", "AddressUnusable")
    assert cluster.get(DEPLOYMENT) is None


@pytest.mark.parametrize(
    "changed",
    [
        {"spec": 5},
        {"spec": {"predictor": "x"}},
        {"spec": {"predictor": {"containers": ["x"]}}},
        {"status": {"address": "x"}},
    ],
)
def test_a_service_that_cannot_be_read_is_waited_for(changed: dict[str, Any]) -> None:
    cluster = Cluster.of(config(), {**service(), **changed}, graph({"serviceName": "iris"}))
    cluster.reconcile()
    assert cluster.condition("ServicesResolved")[:2] == ("False", "ServiceUnreadable")


def test_foreign_deployment_does_not_make_the_router_ready() -> None:
    cluster = build_ready_cluster()
    foreign = {**cluster.get(DEPLOYMENT)}
    foreign["metadata"] = {**foreign["metadata"], "ownerReferences": []}
    cluster.put(foreign)
    cluster.reconcile()
    assert cluster.condition("RouterReady")[0] != "True"


def test_an_alias_of_the_graphs_name_is_not_taken_for_a_router() -> None:
    """Our ExternalName Service is a route, which a change of mode must not delete."""
    cluster = build_ready_cluster()
    alias = {**cluster.get(SERVICE)}
    alias["spec"] = {"type": "ExternalName", "externalName": "elsewhere"}
    cluster.put(alias, graph(annotations={"serving.kserve.io/deploymentMode": "Knative"}))
    step = cluster.reconcile()
    assert SERVICE not in step.outcome.deletes


def test_url_is_removed_when_the_host_is_lost() -> None:
    cluster = build_ready_cluster()
    assert cluster.url()
    older: dict[str, Any] = dict(service("pipe"))
    older["metadata"] = dict(older["metadata"])
    older["metadata"]["creationTimestamp"] = "2020-01-01T00:00:00Z"
    older["status"] = {"url": "https://pipe-team-a.example.com", "address": {"url": "http://x"}}
    cluster.put(older)
    cluster.reconcile()
    assert cluster.url(), "a status alone takes no host from a stored route"
    meta = {"name": "pipe", "namespace": "team-a", "ownerReferences": [owner_of(older).reference()]}
    cluster.put({**cluster.get(ROUTE), "metadata": meta})
    cluster.reconcile()
    assert cluster.condition("RouteReady")[:2] == ("False", "HostInUse")
    assert not cluster.url()
