"""A graph in Standard mode: objects, readiness, route, URL, stop."""

import copy
import json
from typing import Any

import pytest

from ingressctl.api.refs import ref_of
from tests.unit.sources.kserve.inferencegraph import builders
from tests.unit.sources.kserve.inferencegraph.builders import (
    DEPLOYMENT,
    GRAPH,
    HPA,
    KSERVICE,
    MOUNTED,
    ROUTE,
    ROUTES,
    SCALED,
    SERVICE,
    STANDARD,
    Cluster,
    build_ready_cluster,
    config,
    graph,
)


def test_it_becomes_ready_step_by_step() -> None:
    cluster = Cluster.of(config(), graph())
    cluster.reconcile()
    assert cluster.condition("RouterReady")[:2] == ("Unknown", "RouterStarting")
    assert cluster.condition("RouteReady")[:2] == ("Unknown", "RouterNotReady")
    assert cluster.get(ROUTE) is None, "nobody is sent to a router that does not serve"
    assert not cluster.url()
    cluster.available()
    cluster.reconcile()
    assert cluster.get(ROUTE) is not None
    assert cluster.condition("Ready")[0] != "True", "the gateway has not reported yet"
    assert not cluster.url()
    cluster.accepted()
    step = cluster.reconcile()
    assert cluster.condition("Ready")[0] == "True"
    assert cluster.url() == "https://pipe-team-a.example.com"
    status = cluster.get(GRAPH)["status"]
    assert status["address"] == {"url": "http://pipe.team-a.svc.cluster.local"}
    assert (status["observedGeneration"], status["deploymentMode"]) == (3, "Standard")
    assert [event.reason for event in step.outcome.events] == ["InferenceGraphReady"]
    again = cluster.reconcile()
    assert again.changes.is_empty
    assert again.outcome.events == ()


def test_unavailable_router_is_not_ready_but_keeps_its_url() -> None:
    cluster = build_ready_cluster()
    cluster.available("False", "MinimumReplicasUnavailable")
    step = cluster.reconcile()
    assert cluster.condition("Ready")[:2] == ("False", "MinimumReplicasUnavailable")
    assert cluster.get(ROUTE) is not None, "the route stays while the router is away"
    assert cluster.url()
    assert [event.reason for event in step.outcome.events] == ["InferenceGraphNotReady"]


def test_a_stopped_graph_leaves_nothing() -> None:
    cluster = build_ready_cluster()
    stopped = graph(annotations=STANDARD | {"serving.kserve.io/stop": "True"})
    cluster.put(stopped | {"status": cluster.get(GRAPH)["status"]})
    cluster.reconcile()
    assert [ref_of(obj) for obj in cluster.snapshot if obj["kind"] not in ("ConfigMap",)] == [GRAPH]
    assert cluster.condition("Ready")[:2] == ("False", "Stopped")
    assert cluster.condition("Stopped")[0] == "True"
    assert not cluster.url()


@pytest.mark.parametrize(
    ("labels", "ingress"),
    [
        ({"networking.kserve.io/visibility": "cluster-local"}, {}),
        ({"networking.knative.dev/visibility": "cluster-local"}, {}),
        ({}, {"ingressDomain": "svc.cluster.local"}),
        ({}, {"disableIngressCreation": True}),
    ],
)
def test_a_private_graph_has_no_route(labels: dict[str, str], ingress: dict[str, Any]) -> None:
    cluster = Cluster.of(config(**ingress), graph(labels=labels))
    cluster.reconcile()
    cluster.available()
    cluster.reconcile()
    assert cluster.get(ROUTE) is None
    assert cluster.condition("RouteReady")[:2] == ("True", "ClusterLocal")
    assert cluster.condition("Ready")[0] == "True"
    assert cluster.url() == "http://pipe.team-a.svc.cluster.local"


def test_a_graph_that_becomes_private_loses_its_route() -> None:
    cluster = build_ready_cluster()
    private = {"networking.kserve.io/visibility": "cluster-local"}
    cluster.put(graph(labels=private, status=cluster.get(GRAPH)["status"]))
    step = cluster.reconcile()
    assert cluster.get(ROUTE) is None
    assert step.outcome.keep.remove_public, "it goes even while lists are not whole"
    assert cluster.url() == "http://pipe.team-a.svc.cluster.local"


def limits(**spec: Any) -> str:
    rules = build_ready_cluster(config(), graph(**spec)).get(ROUTE)["spec"]["rules"]
    return str(rules[0]["timeouts"]["request"])


def test_the_route_waits_as_long_as_the_router() -> None:
    assert limits() == "60s"
    assert limits(timeout=300) == "300s"
    assert limits(routerTimeouts={"serverWrite": 90}) == "90s"
    assert limits(timeout=100_000) == "27h46m40s", "a number may have five digits there"


def test_a_headless_router_is_called_at_its_own_port() -> None:
    headless = config()
    headless = {
        **headless,
        "data": {**headless["data"], "service": '{"serviceClusterIPNone":true}'},
    }
    cluster = build_ready_cluster(headless, graph())
    address = cluster.get(GRAPH)["status"]["address"]["url"]
    assert address == "http://pipe.team-a.svc.cluster.local:8080"


def test_a_graph_is_mounted_from_a_config_map() -> None:
    mounted = config({"graphSource": "ConfigMap", "command": ["ingressctl", "router"]})
    cluster = build_ready_cluster(mounted, graph({"serviceUrl": "http://a/"}))
    (router,) = cluster.get(DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
    assert router["command"] == ["ingressctl", "router"]
    assert router["args"] == ["--graph-file", "/etc/ingressctl/graph/graph.json"]
    assert router["volumeMounts"][0]["mountPath"] == "/etc/ingressctl/graph"
    assert "http://a/" in cluster.get(MOUNTED)["data"]["graph.json"]


def test_a_graph_that_is_mounted_no_more_leaves_no_map_behind() -> None:
    cluster = build_ready_cluster(config({"graphSource": "ConfigMap"}), graph())
    cluster.put(config())
    cluster.reconcile()
    assert cluster.get(MOUNTED) is None


def test_the_router_gets_the_compat_of_a_mounted_graph() -> None:
    mounted = config({"graphSource": "ConfigMap"})
    cluster = Cluster.of(mounted, graph(), compat="better,-IG-D9")
    cluster.reconcile()
    (router,) = cluster.get(DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
    assert router["args"][2:] == ["--compat", "better,-IG-D9"]


def test_objects_of_the_previous_mode_are_deleted() -> None:
    knative = Cluster.of(config(), graph(annotations=builders.KNATIVE))
    knative.reconcile()
    orphan = knative.get(KSERVICE)
    cluster = Cluster.of(config(), graph(), orphan)
    cluster.reconcile()
    assert cluster.get(KSERVICE) is None
    kept = Cluster.of(config(), graph(), orphan, compat="kserve")
    kept.reconcile()
    assert kept.get(KSERVICE) == orphan


def test_the_mode_stays() -> None:
    cluster = build_ready_cluster()
    cluster.put(graph(annotations=builders.KNATIVE, status=cluster.get(GRAPH)["status"]))
    step = cluster.reconcile()
    assert cluster.get(KSERVICE) is None
    assert cluster.get(DEPLOYMENT) is not None
    assert "IC1601" in [finding.code for finding in step.findings]


def test_autoscalers_follow_their_class() -> None:
    def of_class(name: str) -> dict[str, Any]:
        return graph(
            annotations=STANDARD | {"serving.kserve.io/autoscalerClass": name},
            minReplicas=2,
            maxReplicas=5,
            scaleMetric="memory",
            scaleTarget=70,
        )

    cluster = Cluster.of(config(), of_class("hpa"))
    cluster.reconcile()
    assert cluster.get(HPA)["spec"]["maxReplicas"] == 5
    cluster.put(of_class("keda"))
    cluster.reconcile()
    assert cluster.get(HPA) is None
    scaled = cluster.get(SCALED)["spec"]
    assert (scaled["minReplicaCount"], scaled["maxReplicaCount"]) == (2, 5)
    assert [trigger["type"] for trigger in scaled["triggers"]] == ["memory"]
    cluster.put(of_class("none"))
    cluster.reconcile()
    assert cluster.get(SCALED) is None
    assert cluster.get(DEPLOYMENT)["spec"]["replicas"] == 2


def test_keda_gives_fixed_replicas_under_kserve() -> None:
    scaled = STANDARD | {"serving.kserve.io/autoscalerClass": "keda"}
    cluster = Cluster.of(config(), graph(annotations=scaled, minReplicas=2), compat="kserve")
    step = cluster.reconcile()
    created = {ref_of(obj): obj for obj in step.changes.created}
    assert (created.keys(), step.errors) == ({SERVICE, DEPLOYMENT}, ())
    spec = created[DEPLOYMENT]["spec"]
    assert spec["replicas"] == 2
    assert (
        spec["template"]["metadata"]["annotations"]["serving.kserve.io/autoscalerClass"] == "none"
    )


@pytest.mark.parametrize(
    ("compat", "expected"),
    [("better", {"example.com/team": "ml"}), ("better,-graph-service-annotations", {})],
)
def test_annotations_reach_the_knative_service(compat, expected) -> None:
    annotations = {
        "serving.kserve.io/deploymentMode": "Knative",
        "example.com/team": "ml",
        "autoscaling.knative.dev/window": "10s",
        "argocd.argoproj.io/tracking-id": "app",
    }
    cluster = Cluster.of(config(), graph(annotations=annotations), compat=compat)
    (service,) = (obj for obj in cluster.reconcile().changes.created if "template" in obj["spec"])
    assert service["metadata"].get("annotations", {}) == expected


def test_keda_without_triggers_fails_under_older_kserve() -> None:
    """KServe 0.20 writes a ScaledObject without triggers, which the API server rejects."""
    scaled = STANDARD | {"serving.kserve.io/autoscalerClass": "keda"}
    compat = "kserve,-fixed-keda-canary-replicas"
    cluster = Cluster.of(config(), graph(annotations=scaled), compat=compat)
    step = cluster.reconcile()
    assert {ref_of(obj) for obj in step.changes.created} == {SERVICE, DEPLOYMENT}
    (fault,) = step.errors
    assert fault.message == (
        'ScaledObject.keda.sh "pipe" is invalid: spec.triggers: Required value'
    )
    cluster.available()
    assert cluster.reconcile().status is None


def test_an_autoscaler_that_was_filled_in_is_left_alone() -> None:
    """The API server adds defaults to `behavior`."""
    cluster = build_ready_cluster()
    stored = copy.deepcopy(dict(cluster.get(HPA)))
    stored["spec"]["behavior"] = {"scaleUp": {"stabilizationWindowSeconds": 0}}
    cluster.put(stored)
    assert cluster.reconcile().changes.is_empty
    stored["spec"]["maxReplicas"] = 9
    cluster.put(stored)
    cluster.reconcile()
    assert cluster.get(HPA)["spec"]["maxReplicas"] == 1


def test_foreign_objects_are_kept_and_reported() -> None:
    foreign = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "pipe", "namespace": "team-a"},
        "spec": {"ports": [{"port": 80}]},
    }
    cluster = Cluster.of(config(), graph(), foreign)
    cluster.reconcile()
    assert cluster.get(SERVICE) == foreign
    assert cluster.condition("Ready")[:2] == ("False", "ObjectNotOwned")


def test_only_the_route_is_written_beside_kserve() -> None:
    """KServe owns the status, and would revert every write."""
    there = build_ready_cluster()
    status = {"conditions": [{"type": "Ready", "status": "True"}], "url": "http://x"}
    exposed = graph(status=status)
    exposed["metadata"]["labels"] = {"networking.kserve.io/visibility": "exposed"}
    objects = (there.get(SERVICE), there.get(DEPLOYMENT), exposed)
    cluster = Cluster.of(config(), *objects, write=ROUTES)
    step = cluster.reconcile()
    assert [ref_of(obj) for obj in step.changes.created] == [ROUTE]
    assert step.changes.changed == ()
    assert step.status is None


def test_equivalent_graph_argument_is_not_rewritten() -> None:
    """KServe serializes the fields of an affinity in a different order than the user."""
    affinity = {"nodeAffinity": {}, "podAffinity": {}}
    cluster = build_ready_cluster(config(), graph(affinity=affinity))
    stored = copy.deepcopy(dict(cluster.get(DEPLOYMENT)))
    (router,) = stored["spec"]["template"]["spec"]["containers"]
    there = '"nodeAffinity":{},"podAffinity":{}'
    assert there in router["args"][1]
    router["args"][1] = router["args"][1].replace(there, '"podAffinity":{},"nodeAffinity":{}')
    cluster.put(stored)
    assert cluster.reconcile().changes.is_empty


RESOURCES = {
    "requests": {"memory": "1024Mi", "cpu": "0.5"},
    "limits": {"memory": "2048Mi", "cpu": 1},
}
SHORTEST = '{"limits":{"cpu":"1","memory":"2Gi"},"requests":{"cpu":"500m","memory":"1Gi"}}'


def test_quantities_are_written_as_kserve_writes_them() -> None:
    cluster = Cluster.of(config(), graph(resources=RESOURCES), compat="kserve")
    cluster.reconcile()
    (router,) = cluster.get(DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
    assert f'"resources":{SHORTEST}' in router["args"][1]
    assert router["resources"] == json.loads(SHORTEST)


def test_a_stored_router_with_quantities_in_another_form_does_not_roll() -> None:
    cluster = build_ready_cluster(config(), graph(resources=RESOURCES))
    stored = copy.deepcopy(dict(cluster.get(DEPLOYMENT)))
    (router,) = stored["spec"]["template"]["spec"]["containers"]
    router["args"][1] = router["args"][1].replace('"500m"', '"0.500"')
    router["resources"] = RESOURCES
    cluster.put(stored)
    assert cluster.reconcile().changes.is_empty
    router["resources"] = {**RESOURCES, "limits": {"cpu": "1001m", "memory": "2Gi"}}
    cluster.put(copy.deepcopy(stored))
    assert not cluster.reconcile().changes.is_empty


@pytest.mark.parametrize(
    ("propagate", "variable"),
    [
        (None, None),
        ([], None),
        ([""], None),
        (["A", "", "B"], "A,B"),
        (["A{1,2}", "B"], '["A{1,2}","B"]'),
    ],
)
def test_headers_that_every_step_gets(propagate: list[str] | None, variable: str | None) -> None:
    router = {} if propagate is None else {"headers": {"propagate": propagate}}
    cluster = Cluster.of(config(router), graph())
    cluster.reconcile()
    (made,) = cluster.get(DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
    found = {entry["name"]: entry["value"] for entry in made.get("env", ())}
    assert found.get("PROPAGATE_HEADERS") == variable


@pytest.mark.parametrize("headers", [{"propagate": []}, {"propagate": None}])
@pytest.mark.parametrize(("compat", "names"), [("kserve", ["PROPAGATE_HEADERS"]), ("better", [])])
def test_a_list_of_headers_that_is_null_is_an_empty_one(
    headers: dict[str, Any], compat: str, names: list[str]
) -> None:
    """KServe sets the variable whenever the key exists."""
    cluster = Cluster.of(config({"headers": headers}), graph(), compat=compat)
    cluster.reconcile()
    (made,) = cluster.get(DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
    assert [entry["name"] for entry in made.get("env", ())] == names
