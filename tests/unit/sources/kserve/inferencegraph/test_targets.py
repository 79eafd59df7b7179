"""Resolution of a step's target service or graph."""

from typing import Any

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core.lookups import ObjectLookup
from tests.unit.sources.kserve.inferencegraph.builders import (
    DEPLOYMENT,
    GRAPH,
    KNATIVE,
    KSERVICE,
    ROUTE,
    Cluster,
    build_ready_cluster,
    config,
    graph,
    parse_graph_argument,
    service,
)

ISVC = ("serving.kserve.io", "InferenceService", "team-a", "iris")
PREDICT = "http://iris.team-a.svc/v1/models/iris:predict"


def steps(cluster: Cluster) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = parse_graph_argument(cluster.get(DEPLOYMENT))["nodes"]["root"][
        "steps"
    ]
    return found


def test_a_service_that_changes_is_resolved_again() -> None:
    cluster = build_ready_cluster(config(), service(), graph({"serviceName": "iris"}))
    assert steps(cluster)[0]["serviceUrl"] == PREDICT
    step = cluster.reconcile()
    assert ObjectLookup("get", Ref(*ISVC), True) in step.lookups
    cluster.put(service(address="http://moved.team-a.svc", protocolVersion="v2"))
    cluster.reconcile()
    assert steps(cluster)[0]["serviceUrl"] == "http://moved.team-a.svc/v2/models/iris/infer"


def test_graph_waits_for_its_services_and_names_them() -> None:
    cluster = Cluster.of(config(), graph({"serviceName": "iris"}))
    first, second = cluster.reconcile(), cluster.reconcile()
    status, reason, message = cluster.condition("ServicesResolved")
    assert (status, reason) == ("False", "ServiceNotFound")
    where, _, why = message.partition(": ")
    assert where == "spec.nodes.root.steps[0].serviceName"
    assert why.startswith("Failed to find graph service iris: inferenceservices.serving")
    assert '"iris" not found' in why
    assert cluster.condition("Ready")[0] == "False"
    assert cluster.get(DEPLOYMENT) is None
    assert first.errors == (), "a change of the service wakes it: there is nothing to try again"
    assert first.outcome.events == second.outcome.events == (), "the plan tells of conditions"
    assert ObjectLookup("get", Ref(*ISVC), False) in second.lookups
    cluster.put(service(address=""))
    cluster.reconcile()
    assert cluster.condition("ServicesResolved")[1] == "ServiceNotReady"
    cluster.put(service())
    cluster.reconcile()
    assert cluster.condition("ServicesResolved")[0] == "True"


def test_a_lost_service_leaves_the_running_router_alone() -> None:
    cluster = build_ready_cluster(config(), service(), graph({"serviceName": "iris"}))
    before = cluster.get(DEPLOYMENT)
    cluster.snapshot = cluster.snapshot.overlay((), without=[Ref(*ISVC)])
    cluster.reconcile()
    assert cluster.get(DEPLOYMENT) == before
    assert cluster.condition("RouterReady")[0] == "True"
    assert cluster.condition("Ready")[:2] == ("False", "ServiceNotFound")
    assert cluster.url()


def test_a_private_graph_is_not_shown_while_it_waits() -> None:
    cluster = build_ready_cluster(config(), service(), graph({"serviceName": "iris"}))
    assert cluster.get(ROUTE) is not None
    status = cluster.get(GRAPH)["status"]
    cluster.snapshot = cluster.snapshot.overlay((), without=[Ref(*ISVC)])
    private = {"networking.kserve.io/visibility": "cluster-local"}
    cluster.put(graph({"serviceName": "iris"}, labels=private, status=status))
    cluster.reconcile()
    assert cluster.condition("ServicesResolved")[0] == "False"
    assert cluster.get(ROUTE) is None


def test_a_step_may_choose_its_path_and_a_fallback_is_resolved_as_well() -> None:
    chat = {
        "serviceName": "iris",
        "path": "/v1/chat/completions",
        "fallback": {"serviceName": "iris"},
    }
    cluster = build_ready_cluster(config(), service(), graph(chat))
    (step,) = steps(cluster)
    assert step["serviceUrl"] == "http://iris.team-a.svc/v1/chat/completions"
    assert step["fallback"]["serviceUrl"] == PREDICT
    assert "path" not in step


@pytest.mark.parametrize(
    ("args", "name"),
    [
        (["--model_name=a"], "a"),
        (["--model_name", "a"], "a"),
        (["--model_name=a", "--model_name", "b"], "b"),
        (["--model_name_x=a"], "a"),
        (["--model_name", "--http_port=1"], "iris"),
        (["--model_name"], "iris"),
        (["--model_name a"], "iris"),
    ],
)
def test_the_name_of_a_model_is_read_from_its_arguments(args: list[str], name: str) -> None:
    cluster = Cluster.of(config(), service(args=args), graph({"serviceName": "iris"}))
    cluster.reconcile()
    assert steps(cluster)[0]["serviceUrl"] == f"http://iris.team-a.svc/v1/models/{name}:predict"


@pytest.mark.parametrize(
    ("predictor", "path"),
    [
        ({"triton": {}}, ""),
        ({"triton": {"storageUri": "s3://x"}}, "/v2/models/iris/infer"),
        ({"huggingface": {}}, "/v2/models/iris/infer"),
        ({"sklearn": {"storage": {"path": "x"}}}, "/v1/models/iris:predict"),
    ],
)
def test_a_server_without_a_model_of_its_own_has_no_path(
    predictor: dict[str, Any], path: str
) -> None:
    old = {**service(), "spec": {"predictor": predictor}}
    cluster = Cluster.of(config(), old, graph({"serviceName": "iris"}))
    cluster.reconcile()
    assert steps(cluster)[0]["serviceUrl"] == f"http://iris.team-a.svc{path}"


def test_another_graph_is_called_at_its_router() -> None:
    other = graph(name="other")
    cluster = Cluster.of(config(), other, graph({"graphName": "other"}))
    cluster.reconcile()
    assert cluster.condition("ServicesResolved")[1] == "GraphNotReady"
    address = {"url": "http://other.team-a.svc.cluster.local"}
    cluster.put({**other, "status": {"address": address}})
    cluster.reconcile()
    assert steps(cluster)[0]["serviceUrl"] == "http://other.team-a.svc.cluster.local/"


@pytest.mark.parametrize("length", [1, 2, 3])
def test_a_loop_of_graphs_is_not_run(length: int) -> None:
    names = ["pipe", "b", "c"][:length]
    ready = {"address": {"url": "http://x"}}
    made = [
        graph({"graphName": target}, name=name, status=ready)
        for name, target in zip(names, [*names[1:], names[0]], strict=True)
    ]
    cluster = Cluster.of(config(), *made)
    step = cluster.reconcile()
    status, reason, message = cluster.condition("GraphValid")
    assert (status, reason) == ("False", "InvalidGraph")
    assert "closes a loop" in message
    assert cluster.get(DEPLOYMENT) is None
    assert [fault.where for fault in step.errors] == ["admission"]


def test_grpc_is_refused() -> None:
    grpc = service(protocolVersion="grpc-v2")
    cluster = Cluster.of(config(), grpc, graph({"serviceName": "iris"}))
    assert "speaks grpc-v2" in cluster.reconcile().errors[0].message
    assert cluster.condition("ServicesResolved")[1] == "ProtocolNotSupported"


def test_invalid_configuration_is_reported_in_the_status() -> None:
    cluster = build_ready_cluster()
    cluster.put(config({"cpuLimit": "lots"}))
    cluster.reconcile()
    assert cluster.condition("Ready")[:2] == ("False", "InvalidConfiguration")
    assert cluster.get(DEPLOYMENT) is not None
    cluster.put(config())
    cluster.reconcile()
    assert cluster.condition("Ready")[0] == "True"


def test_ignored_initial_scale_emits_one_event() -> None:
    knative = {
        "serving.kserve.io/deploymentMode": "Knative",
        "autoscaling.knative.dev/initial-scale": "0",
    }
    cluster = Cluster.of(config(), graph(annotations=knative))
    first, second = cluster.reconcile(), cluster.reconcile()
    assert [event.reason for event in first.outcome.events] == ["InitialScaleNotTaken"]
    assert second.outcome.events == ()
    template = cluster.get(KSERVICE)["spec"]["template"]
    assert "autoscaling.knative.dev/initial-scale" not in template["metadata"]["annotations"]


def test_knative_mode_is_rejected_without_knative() -> None:
    absent = frozenset({("serving.knative.dev", "Service")})
    cluster = Cluster.of(config(), graph(annotations={}), absent=absent)
    cluster.reconcile()
    assert cluster.get(DEPLOYMENT) is not None, "Standard is the default here"
    knative = {"serving.kserve.io/deploymentMode": "Knative"}
    cluster = Cluster.of(config(), graph(annotations=knative), absent=absent)
    cluster.reconcile()
    assert cluster.condition("Ready")[:2] == ("False", "ServerlessModeRejected")


def test_without_knative_the_error_names_the_graph_and_the_event_is_kserves() -> None:
    absent = frozenset({("serving.knative.dev", "Service")})
    objects = (config(), graph(annotations=KNATIVE))
    step = Cluster.of(*objects, compat="kserve", absent=absent).reconcile()
    (fault,) = step.errors
    assert fault.message == (
        "the resolved deployment mode of InferenceGraph 'pipe' is Knative, "
        "but Knative Serving is not available"
    )
    (event,) = step.outcome.events
    assert event.message.endswith("when Knative Services are not available")


def test_malformed_graph_is_an_error() -> None:
    broken = graph() | {"spec": {"nodes": {"root": {"routerType": "Sequence", "steps": 7}}}}
    step = Cluster.of(config(), broken).reconcile()
    assert [finding.code for finding in step.findings] == ["IC1301"]
    assert step.errors[0].path.startswith("spec.nodes")


def test_a_graph_that_is_deleted_is_left_alone() -> None:
    leaving = graph()
    leaving["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
    step = Cluster.of(config(), leaving).reconcile()
    assert step.changes.is_empty
    assert step.status is None


def test_a_graph_and_a_service_want_one_host() -> None:
    """The older one gets the host. The other reports the conflict and publishes no URL."""
    older = service("pipe") | {}
    older["metadata"] |= {"uid": "u", "creationTimestamp": "2025-01-01T00:00:00Z"}
    cluster = Cluster.of(config(), older, graph())
    cluster.reconcile()
    cluster.available()
    step = cluster.reconcile()
    assert cluster.condition("RouteReady")[:2] == ("False", "HostInUse")
    assert "IC2101" in [finding.code for finding in step.findings]
    assert not cluster.url()
    younger = {
        **older,
        "metadata": {**older["metadata"], "creationTimestamp": "2027-01-01T00:00:00Z"},
    }
    cluster.put(younger)
    assert "IC2101" not in [finding.code for finding in cluster.reconcile().findings]


def test_a_knative_graph_follows_its_service() -> None:
    knative = {"serving.kserve.io/deploymentMode": "Knative"}
    cluster = Cluster.of(config(), graph(annotations=knative))
    cluster.reconcile()
    assert "traffic" not in cluster.get(KSERVICE)["spec"]
    conditions = [{"type": kind, "status": "True"} for kind in ("Ready", "RoutesReady")]
    urls = {"url": "http://pipe.x", "address": {"url": "http://pipe.team-a.svc.cluster.local"}}
    cluster.put({**cluster.get(KSERVICE), "status": {"conditions": conditions, **urls}})
    cluster.reconcile()
    status = cluster.get(GRAPH)["status"]
    assert (status["url"], status["address"]) == (urls["url"], urls["address"])
    assert cluster.condition("Ready")[0] == "True"
    assert cluster.condition("RoutesReady")[0] == "True"
    defaulted = dict(cluster.get(KSERVICE))
    traffic = [{"latestRevision": True, "percent": 100}]
    defaulted["spec"] = {**defaulted["spec"], "traffic": traffic}
    cluster.put(defaulted)
    assert cluster.reconcile().changes.is_empty, "Knative fills the traffic in"
