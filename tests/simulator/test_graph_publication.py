"""A graph follows its steps' gateways, and no race decides what its host leads to."""

from dataclasses import replace

import pytest

from ingressctl.api.kserve.inferenceservices import GATEWAYS_ANNOTATION
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core.status import route_status
from tests.simulator import installations
from tests.simulator.anonymous_callers import (
    EXPOSED,
    KEYS,
    MODES,
    PRIVATE,
    build_graph,
    build_service,
    deploy,
    format_host,
    is_open,
    start,
)
from tests.simulator.cluster import Cluster
from tests.simulator.installations import PUBLIC_GATEWAY, STAFF_GATEWAY
from tests.simulator.manifests import PREREQUISITES, Model

STAFF = {"annotations": {GATEWAYS_ANNOTATION: STAFF_GATEWAY}}
BOTH = {"annotations": {GATEWAYS_ANNOTATION: f"{STAFF_GATEWAY},{PUBLIC_GATEWAY}"}}
INTERNAL = {"annotations": {"alb.ingress.kubernetes.io/scheme": "internal"}}


@pytest.fixture
def cluster():
    with Cluster(replace(installations.ISTIO, has_choice=True), 1) as cluster:
        cluster.apply(*PREREQUISITES)
        yield cluster


def list_versions(cluster, name="g", gateway=PUBLIC_GATEWAY):
    answers = cluster.network.send(format_host(name), has_key=False, gateway=gateway)
    return {answer.text for answer in answers if answer.status == 200}


@pytest.mark.parametrize("mode", MODES)
def test_a_graph_is_served_only_at_gateways_that_its_model_selects(cluster, mode):
    deploy(cluster, build_service(metadata=STAFF))
    for metadata, expected in (({}, set()), (BOTH, set()), (EXPOSED, {"v1"})):
        deploy(cluster, build_graph(mode, metadata))
        assert list_versions(cluster) == expected
    deploy(cluster, build_graph(mode, STAFF))
    assert (list_versions(cluster), list_versions(cluster, gateway=STAFF_GATEWAY)) == (
        set(),
        {"v1"},
    )


def test_a_graph_closes_once_its_model_leaves_its_gateway(cluster):
    deploy(cluster, build_service(metadata=BOTH), build_graph())
    assert list_versions(cluster)
    deploy(cluster, build_service(metadata=STAFF))
    assert not list_versions(cluster)


@pytest.mark.parametrize(("model", "stays_open"), [(STAFF, True), (PRIVATE, False)])
def test_an_upgrade_closes_no_graph_for_a_cause_that_is_new(cluster, model, stays_open):
    deploy(cluster, build_service(), build_graph())
    cluster.crash()
    stored = cluster.get(build_graph())
    status = route_status.annotate(stored["status"], route_status.PRIVATE_STEPS_ANNOTATION, "{}")
    cluster.api.set_status(stored, status, "ingressctl")
    cluster.apply(build_service(metadata=model))
    cluster.start()
    cluster.settle()
    assert bool(list_versions(cluster)) == stays_open


def test_a_request_for_a_private_address_keeps_only_a_new_graph_closed(cluster):
    deploy(cluster, build_service(), build_graph())
    deploy(cluster, build_service(metadata=INTERNAL), build_graph(name="new"))
    assert (is_open(cluster, "g"), is_open(cluster, "new")) == (True, False)


@pytest.mark.parametrize(
    ("mode", "model", "graph", "has_outer"),
    [
        ("Standard", PRIVATE, {}, False),
        ("Knative", PRIVATE, {}, False),
        ("Standard", PRIVATE, {}, True),
        ("Standard", PRIVATE, PRIVATE, False),
        ("Standard", KEYS, KEYS, False),
        ("Knative", KEYS, KEYS, False),
        ("Standard", STAFF, STAFF, False),
    ],
    ids=["standard", "knative", "nested", "label", "keys", "knative-keys", "gateway"],
)
@pytest.mark.parametrize("failing_seconds", [0, pytest.param(60, marks=pytest.mark.slow)])
def test_routers_get_a_restricted_step_after_the_host_has_closed(
    cluster, mode, model, graph, has_outer, failing_seconds
):
    models = build_service(metadata=model, stable=Model("secret")), build_service(name="p")
    deploy(cluster, *models, build_graph(mode, steps=[{"serviceName": "p"}]))
    name = "outer" if has_outer else "g"
    if has_outer:
        deploy(cluster, build_graph(name=name, steps=[{"graphName": "g"}]))
    assert list_versions(cluster, name) == {"v1"}
    cluster.timing.draw_load, cluster.timing.draw_start = lambda: 4, lambda: 0.5
    end = cluster.loop.time() + failing_seconds

    def fail(write):
        is_route = write.ref.kind == "VirtualService" and write.ref.name.startswith(name)
        if is_route and cluster.loop.time() < end:
            raise ApiStatusError(500, "the request has timed out")

    cluster.api.intercept = fail
    cluster.apply(build_graph(mode, graph))
    for _ in range(2 * failing_seconds + 60):
        cluster.run(0.5)
        assert "secret" not in list_versions(cluster, name)
    cluster.settle()
    assert [item.text for item in cluster.network.send("g.team-a.svc.cluster.local")] == ["secret"]


@pytest.mark.parametrize("is_restarting", [False, True])
def test_a_new_graph_is_published_although_kserve_writes_its_status_first(is_restarting):
    with start(build_service(), setup="beside") as cluster:
        cluster.kserve.delay = 0
        if is_restarting:
            cluster.crash()
        cluster.apply(build_graph())
        cluster.run(5)
        cluster.start()
        cluster.settle()
        assert is_open(cluster, "g")


def test_a_graph_from_between_two_installations_stays_unpublished():
    with start(build_service(), setup="beside") as cluster:
        cluster.crash()
        cluster.apply(build_graph())
        cluster.run(60)
        cluster.apply(*cluster.installation.build_domain_config(urlScheme="https"))
        cluster.start()
        cluster.settle()
        assert not is_open(cluster, "g")
