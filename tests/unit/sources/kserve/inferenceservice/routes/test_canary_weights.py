"""The weights and ports of a predictor and its canaries in Standard mode."""

import pytest

from tests.unit.sources.kserve.inferenceservice.builders import AVAILABLE
from tests.unit.specification import PATH_TEMPLATE, Cluster

SERVICE, PREDICTOR = "http://iris-demo.example.com/", "http://iris-predictor-demo.example.com/"
STABLE, BLUE, GREEN = "iris-predictor:80", "iris-blue-predictor:80", "iris-green-predictor:80"
RED = "iris-red-predictor:80"
GRPC = {"content-type": "application/grpc"}
UNAVAILABLE = {"status": {"conditions": [{"type": "Available", "status": "False"}]}}


def with_canaries(components="", **percents):
    canaries = [
        {"trafficPercent": percent, "predictor": {"name": name}}
        for name, percent in percents.items()
    ]
    return f"spec: {{canary: {canaries}, {components}}}"


def build_kubernetes_service(name, ports):
    spec = {"ports": [{"name": protocol, "port": port} for protocol, port in ports.items()]}
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"namespace": "demo", "name": name},
        "spec": spec,
    }


@pytest.mark.parametrize(
    ("percents", "weights"),
    [
        ({}, {STABLE: 100}),
        ({"blue": 0}, {STABLE: 100, BLUE: 0}),
        ({"blue": 20}, {STABLE: 80, BLUE: 20}),
        ({"blue": 100}, {STABLE: 0, BLUE: 100}),
        ({"blue": 25, "green": 10}, {STABLE: 65, BLUE: 25, GREEN: 10}),
    ],
)
def test_the_predictor_gets_what_the_canaries_leave_at_every_url(percents, weights):
    cluster = Cluster(with_canaries(**percents), ingress=PATH_TEMPLATE)
    for url in (SERVICE, PREDICTOR, "http://example.com/demo/iris"):
        assert cluster.get_weights(url) == weights
    assert cluster.codes == []


def test_the_share_of_an_unready_canary_stays_with_the_predictor():
    cluster = Cluster(with_canaries(blue=25, green=10))
    cluster.store(cluster.get("Deployment", "iris-blue-predictor") | UNAVAILABLE)
    assert cluster.get_weights(SERVICE) == {STABLE: 90, GREEN: 10}


@pytest.mark.parametrize(
    ("percents", "weights"),
    [
        ({}, {STABLE: 60, BLUE: 40}),
        ({"green": 30}, {STABLE: 30, GREEN: 30, BLUE: 40}),
        ({"green": 75}, {STABLE: 0, GREEN: 75, BLUE: 25}),
        ({"green": 100}, {STABLE: 0, GREEN: 100, BLUE: 0}),
    ],
)
def test_a_promoted_canary_keeps_what_is_left_of_its_share_while_the_predictor_is_down(
    percents, weights
):
    cluster = Cluster(with_canaries(blue=40, **dict.fromkeys(percents, 0)))
    cluster.store(*(obj | {"status": AVAILABLE} for obj in cluster.list("Deployment").values()))
    cluster.store(cluster.get("Deployment", "iris-predictor") | UNAVAILABLE)
    assert cluster.edit(with_canaries(**percents), passes=1).get_weights(SERVICE) == weights


@pytest.mark.parametrize(
    ("component", "path"), [("transformer", ""), ("explainer", "v1/models/iris:explain")]
)
def test_a_canary_bypasses_another_component_only_if_the_switch_is_declined(component, path):
    manifest, backend = with_canaries(f"{component}: {{}}", blue=20), f"iris-{component}:80"
    cluster = Cluster(manifest)
    assert cluster.get_weights(SERVICE + path) == {backend: 100}
    assert cluster.get_weights(PREDICTOR) == {STABLE: 80, BLUE: 20}
    declined = Cluster(manifest, compat="kserve,-split-predictor-only")
    assert declined.get_weights(SERVICE + path) == {backend: 80, BLUE: 20}


def test_a_release_of_kserve_without_weights_sends_a_canary_nothing():
    cluster = Cluster(
        with_canaries(blue=20), compat="kserve", kserve_alone=True, kserve_release="0.20.0"
    )
    assert cluster.get_weights(SERVICE) == {STABLE: 100}


@pytest.mark.parametrize(
    ("compat", "stable_ports", "canary_ports", "expected"),
    [
        ("better", {"http": 80, "grpc": 9000}, {"http": 81, "grpc": 9001}, (81, 9001)),
        ("better", {"http": 8080, "grpc": 81}, {"http": 8081, "grpc": 82}, (8081, 82)),
        ("better", {"http": 80, "grpc": 9000}, {"http": 81}, (81, 9000)),
        ("better", {"http": 80, "grpc": 9000}, {"grpc": 9001}, (80, 9001)),
        ("kserve", {"http": 80, "grpc": 9000}, {"http": 81, "grpc": 9001}, (80, 9000)),
    ],
)
def test_a_canary_is_called_at_its_own_port_for_each_protocol(
    compat, stable_ports, canary_ports, expected
):
    services = [
        build_kubernetes_service("iris-predictor", stable_ports),
        build_kubernetes_service("iris-blue-predictor", canary_ports),
    ]
    cluster = Cluster(
        with_canaries(blue=20), objects=services, compat=compat, write=frozenset({"routes"})
    )
    url = SERVICE + "inference.GRPCInferenceService/ModelInfer"
    assert (
        tuple(cluster.send(url, headers).rule.splits[1].port for headers in ({}, GRPC)) == expected
    )


@pytest.mark.parametrize(("tag", "backend"), [("stable", STABLE), ("blue", BLUE), ("green", GREEN)])
def test_a_tag_selects_one_variant_whatever_its_weight(tag, backend):
    tags = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}\n"
    cluster = Cluster(tags + with_canaries(blue=0, green=100))
    assert cluster.get_weights(SERVICE, {"knative-serving-tag": tag}) == {backend: 100}
    assert cluster.get_weights(f"http://{tag}-iris-predictor-demo.example.com/") == {backend: 100}


def deploy_running(**percents):
    cluster = Cluster(with_canaries(**percents))
    status = AVAILABLE | {"replicas": 1, "updatedReplicas": 1, "availableReplicas": 1}
    return cluster.store(*(obj | {"status": status} for obj in cluster.list("Deployment").values()))


@pytest.mark.parametrize(
    ("red", "weights"),
    [
        (10, {STABLE: 20, RED: 10, BLUE: 40, GREEN: 30}),
        (50, {STABLE: 0, RED: 50, BLUE: 40, GREEN: 10}),
        (80, {STABLE: 0, RED: 80, BLUE: 20, GREEN: 0}),
    ],
)
def test_several_removed_canaries_share_what_is_left_in_their_order(red, weights):
    cluster = deploy_running(blue=40, green=30, red=0)
    cluster.store(cluster.get("Deployment", "iris-predictor") | UNAVAILABLE)
    assert cluster.edit(with_canaries(red=red), passes=1).get_weights(SERVICE) == weights


def test_only_the_canary_that_gets_a_new_model_waits_for_its_higher_weight():
    edited = """
        spec:
          canary:
          - {trafficPercent: 50, predictor: {name: blue, containers: [image: "model:2"]}}
          - {trafficPercent: 30, predictor: {name: green}}
    """
    routes = deploy_running(blue=10, green=5).build_routes(edited)
    groups = (group for route in routes for group in route.groups[:1])
    weights = [[split.weight for split in group.rules[0].splits] for group in groups]
    assert weights == [[60, 10, 30]] * 2


def test_a_tag_selects_its_canary_when_an_earlier_one_is_unready():
    tags = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}\n"
    cluster = Cluster(tags + with_canaries(blue=10, green=10, red=10))
    cluster.store(cluster.get("Deployment", "iris-blue-predictor") | UNAVAILABLE)
    for tag, backend in (("green", GREEN), ("red", RED)):
        assert cluster.get_weights(SERVICE, {"knative-serving-tag": tag}) == {backend: 100}


def test_a_removed_canary_named_stable_does_not_take_over_that_tag():
    cluster = deploy_running(stable=40)
    cluster.store(cluster.get("Deployment", "iris-predictor") | UNAVAILABLE)
    tags = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}"
    cluster.edit(tags, passes=1)
    assert cluster.get_weights(SERVICE) == {STABLE: 60, "iris-stable-predictor:80": 40}
    assert cluster.get_weights(SERVICE, {"knative-serving-tag": "stable"}) == {STABLE: 100}


def test_canaries_keep_the_order_of_the_spec_and_their_role():
    routes = Cluster(with_canaries(red=5, blue=20, green=10)).result.outcome.routes
    splits = routes[0].groups[0].rules[0].splits
    assert [(split.role, split.weight) for split in splits] == [
        ("stable", 65),
        ("canary", 5),
        ("canary", 20),
        ("canary", 10),
    ]


def test_each_canary_has_its_own_port():
    ports = {"iris-predictor": 80, "iris-blue-predictor": 81, "iris-green-predictor": 82}
    services = [build_kubernetes_service(name, {"http": port}) for name, port in ports.items()]
    cluster = Cluster(
        with_canaries(blue=20, green=10), objects=services, write=frozenset({"routes"})
    )
    assert list(cluster.get_weights(SERVICE)) == [f"{name}:{port}" for name, port in ports.items()]


@pytest.mark.parametrize(
    ("component", "path"), [("transformer", ""), ("explainer", "v1/models/iris:explain")]
)
def test_a_tag_does_not_bypass_another_component(component, path):
    tags = "metadata: {annotations: {serving.kserve.io/enable-tag-routing: 'true'}}\n"
    cluster = Cluster(tags + with_canaries(f"{component}: {{}}", blue=20))
    rule = cluster.send(SERVICE + path, {"knative-serving-tag": "blue"}).rule
    assert not rule.splits
    assert rule.direct_text.startswith(f"The {component} is not known to forward")


def test_a_weight_is_written_while_the_only_canary_is_unready_but_not_without_one():
    cluster = Cluster(with_canaries(blue=25), provider="gateway_api")
    cluster.store(cluster.get("Deployment", "iris-blue-predictor") | UNAVAILABLE)
    assert [split.weight for split in cluster.send(SERVICE).rule.splits] == [100]
    [rule] = Cluster(provider="gateway_api").get("HTTPRoute")["spec"]["rules"]
    assert "weight" not in rule["backendRefs"][0]
