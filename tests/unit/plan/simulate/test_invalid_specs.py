"""A spec that cannot be applied keeps its last good objects and gets a condition."""

import pytest

from tests.controller.steps import PART, PRIVATE
from tests.unit.plan.simulate.simulation import MODE, MODEL, Simulation, canaries, service
from tests.unit.sources.kserve.inferencegraph.builders import graph

BAD_REPLICAS = {"predictor": {"minReplicas": 5, "maxReplicas": 2}}
NO_ROOT = {"nodes": {"root": None, "other": {"routerType": "Sequence", "steps": []}}}
HOST = "iris-team-a.example.com"


@pytest.mark.parametrize("compat", ["better", "kserve"])
@pytest.mark.parametrize("provider", ["istio", "ingress", "gateway_api", "envoy"])
@pytest.mark.parametrize(
    ("spec", "field"),
    [
        ({"canary": canaries(70, 70)}, "spec.canary"),
        (BAD_REPLICAS, "spec.predictor.maxReplicas"),
        ({"predictor": {"minReplicas": "many"}}, "spec.predictor.minReplicas"),
    ],
)
def test_invalid_edit_changes_nothing(spec, field, provider, compat):
    cluster = Simulation(service(canary=canaries(10, 10)), provider, compat)
    before = cluster.specs, cluster.xds
    cluster.patch({"spec": spec})
    assert (cluster.specs, cluster.xds) == before
    assert (cluster.ready["status"], cluster.ready["reason"]) == ("False", "InvalidSpec")
    assert field in cluster.ready["message"]


def test_new_service_can_be_fixed_by_changing_its_mode():
    cluster = Simulation(service("Knative", canary=canaries(10)))
    assert not cluster.specs
    cluster.patch({"metadata": {"annotations": {MODE: "Standard"}}})
    assert (cluster.ready["status"], cluster.status["deploymentMode"]) == ("True", "Standard")


@pytest.mark.parametrize(
    "predictor",
    [{"canaryTrafficPercent": 10}, {"scaleMetric": "memory"}, {"model": {"name": "server"}}],
)
def test_specs_admitted_by_kserve_are_still_reconciled(predictor):
    cluster = Simulation(service())
    cluster.patch({"spec": {"predictor": {**predictor, "timeout": 77}}})
    assert cluster.ready["status"] == "True"
    assert cluster.mentions("77s")


def test_out_of_range_revision_split_is_rejected():
    cluster = Simulation(service("Knative"))
    cluster.patch({"spec": {"predictor": {"canaryTrafficPercent": -5}}})
    assert "spec.predictor.canaryTrafficPercent" in cluster.ready["message"]


@pytest.mark.parametrize("provider", ["gateway_api", "envoy"])
@pytest.mark.parametrize(
    "metadata", [{"labels": PRIVATE}, {"annotations": {"serving.kserve.io/stop": "true"}}]
)
def test_invalid_service_can_go_private_or_stop(metadata, provider):
    cluster = Simulation(service(), provider)
    assert cluster.mentions(HOST)
    cluster.patch({"metadata": metadata, "spec": BAD_REPLICAS})
    assert not cluster.mentions(HOST)
    assert "url" not in cluster.status


@pytest.mark.parametrize(
    ("obj", "spec"),
    [
        (
            service(predictor={"name": "v1", **MODEL}, canary=canaries(10, 20)),
            {"predictor": {"name": "v2"}, "canary": canaries(70, 70), "transformer": PART},
        ),
        (service("Knative"), BAD_REPLICAS),
        (graph(), NO_ROOT),
    ],
)
def test_xds_routes_survive_a_restart(obj, spec):
    cluster = Simulation(obj, "envoy")
    before = [route.groups for route in cluster.xds]
    assert before
    cluster.patch({"spec": spec})
    cluster.restart()
    assert cluster.ready["status"] == "False"
    assert [route.groups for route in cluster.xds] == before


def test_rejected_edit_does_not_publish_a_private_service():
    cluster = Simulation(service(), "envoy")
    cluster.patch({"metadata": {"labels": PRIVATE}})
    cluster.patch({"metadata": {"labels": None}, "spec": BAD_REPLICAS})
    cluster.restart()
    assert not cluster.mentions(HOST)


@pytest.mark.parametrize(("compat", "spec"), [("kserve", NO_ROOT), ("better", {"nodes": "x"})])
def test_invalid_graph_keeps_its_router(compat, spec):
    cluster = Simulation(graph(), compat=compat)
    before = cluster.specs
    cluster.patch({"spec": spec})
    assert (cluster.specs, cluster.ready["reason"]) == (before, "InvalidGraph")
    assert "spec.nodes" in cluster.ready["message"]


def test_too_many_canaries_for_an_http_route_create_nothing():
    cluster = Simulation(service(canary=canaries(*[1] * 16)), "gateway_api")
    assert not cluster.specs
    assert "17 backendRefs" in cluster.ready["message"]
    cluster.patch({"spec": {"canary": canaries(*[1] * 15)}})
    assert cluster.mentions(HOST)


@pytest.mark.parametrize("obj", [service(), graph()])
def test_too_many_hostnames_keep_the_stored_route(obj):
    cluster = Simulation(obj, "gateway_api")
    before = cluster.specs
    cluster.configure(additionalIngressDomains=[f"d{index}.org" for index in range(16)])
    assert (cluster.specs, cluster.ready["reason"]) == (before, "RouteLimitExceeded")
    assert "spec.hostnames" in cluster.ready["message"]


def test_missing_knative_is_reported_and_the_suggested_fix_works():
    cluster = Simulation(service("Knative", **BAD_REPLICAS))
    cluster.restart(absent=frozenset({("serving.knative.dev", "Service")}))
    cluster.patch({"spec": {"predictor": {**MODEL, "maxReplicas": 5}}})
    assert (cluster.ready["status"], cluster.ready["reason"]) == ("False", "ServerlessModeRejected")
    cluster.patch({"metadata": {"annotations": {MODE: "Standard"}}})
    assert cluster.ready["status"] == "True"


def test_custom_containers_may_have_canaries():
    predictor = {"containers": [{"name": "kserve-container", "image": "model"}]}
    canary = [{"trafficPercent": 10, "predictor": {"name": "next", **predictor}}]
    cluster = Simulation(service(predictor=predictor, canary=canary))
    assert cluster.ready["status"] == "True"
    assert cluster.mentions("iris-next-predictor")


@pytest.mark.parametrize(
    ("provider", "setting", "field"),
    [
        ("istio", {"ingressGateway": "knative-serving/my.gateway"}, "spec.gateways"),
        ("gateway_api", {"pathTemplate": "/a//{{ .Namespace }}/{{ .Name }}"}, "matches[0].path"),
    ],
)
def test_an_invalid_route_keeps_the_stored_one_but_lets_it_close(provider, setting, field):
    cluster = Simulation(service(), provider)
    before = cluster.specs
    cluster.configure(**setting)
    assert (cluster.specs, cluster.ready["reason"]) == (before, "InvalidRoute")
    assert field in cluster.ready["message"]
    cluster.patch({"metadata": {"labels": PRIVATE}})
    assert not cluster.mentions(HOST)


@pytest.mark.parametrize("amount", ["9" * 200 + "Gi", "2GB", "", True])
def test_an_invalid_quantity_keeps_the_stored_objects(amount):
    cluster = Simulation(service())
    before = cluster.specs
    cluster.patch({"spec": {"predictor": {"model": {"resources": {"limits": {"memory": amount}}}}}})
    assert (cluster.specs, cluster.ready["status"]) == (before, "False")
    assert "memory must be a quantity" in cluster.ready["message"]
