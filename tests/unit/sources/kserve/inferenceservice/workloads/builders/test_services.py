"""The ports of a component's Service."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Outcome
from tests.unit.sources.kserve.inferenceservice import builders


def custom(*containers: dict[str, Any], **predictor: Any) -> Raw:
    spec = {"predictor": {"containers": list(containers), **predictor}}
    return builders.service(spec)


def container(*ports: dict[str, Any], name: str = "kserve-container") -> dict[str, Any]:
    return {"name": name, "image": "example/server:1", "ports": list(ports)}


def shown(obj: Raw, compat: str = "better") -> list[tuple[Any, ...]]:
    outcome = builders.reconcile(obj, chosen=builders.settings(compat))
    return ports_of(outcome)


def ports_of(outcome: Outcome) -> list[tuple[Any, ...]]:
    assert not outcome.errors
    ports = builders.child(outcome, "/Service", "iris-predictor")["spec"]["ports"]
    return [
        (port.get("name"), port["port"], port["targetPort"], port.get("appProtocol"))
        for port in ports
    ]


H2C = "kubernetes.io/h2c"


@pytest.mark.parametrize(
    ("ports", "expected"),
    [
        ([], [("iris-predictor", 80, 8080, None)]),
        ([{"containerPort": 7070}], [(None, 80, 7070, None)]),
        ([{"containerPort": 7070, "name": "h2c"}], [("h2c", 80, 7070, H2C)]),
        (
            [{"containerPort": 9000, "name": "grpc"}, {"containerPort": 8080, "name": "http1"}],
            [("grpc", 9000, 9000, H2C), ("http1", 80, 8080, None)],
        ),
    ],
)
def test_the_first_port_is_80_and_the_others_keep_their_number(
    ports: list[dict[str, Any]], expected: list[tuple[Any, ...]]
) -> None:
    """The first port that is not gRPC becomes 80, if there is one."""
    assert shown(custom(container(*ports))) == expected


def test_kserve_maps_port_80_to_the_first_port_of_any_protocol() -> None:
    ports = ({"containerPort": 9000, "name": "grpc"}, {"containerPort": 8080, "name": "http1"})
    expected = [("grpc", 80, 9000, H2C), ("http1", 8080, 8080, None)]
    assert shown(custom(container(*ports)), "kserve") == expected


def test_a_transformer_in_the_pod_shows_its_ports() -> None:
    server = container({"containerPort": 8085, "name": "http1"})
    beside = container({"containerPort": 8090, "name": "t"}, name="transformer-container")
    assert shown(custom(server, beside)) == [("t", 80, 8090, None)]
    assert shown(custom(server, container(name="transformer-container"))) == [
        ("iris-predictor", 80, 8080, None)
    ]


def test_an_agent_takes_the_first_port_alone() -> None:
    ports = ({"containerPort": 8085, "name": "http1"}, {"containerPort": 9000, "name": "h2c"})
    obj = custom(container(*ports), logger={"mode": "all"})
    assert shown(obj) == [("http1", 80, 9081, None), ("h2c", 9000, 9000, H2C)]


def test_unnamed_ports_get_generated_names() -> None:
    """A Service's port may be unnamed only if it is the only one."""
    obj = custom(container({"containerPort": 8085}, {"containerPort": 9000, "name": "grpc"}))
    assert [port[0] for port in shown(obj)] == ["port-8085", "grpc"]
    refused = builders.reconcile(obj, chosen=builders.settings("kserve"))
    assert "spec.ports[0].name: Required value" in refused.errors[0].message
    assert builders.condition(refused, "PredictorReady")["reason"] == "ReconcileFailed"


def test_the_order_of_containers_does_not_matter() -> None:
    side = container({"containerPort": 7072, "name": "side"}, name="side")
    server = container({"containerPort": 7070, "name": "http1"})
    assert shown(custom(side, server)) == shown(custom(server, side)) == [("http1", 80, 7070, None)]


def test_ports_of_runtime_and_service_are_merged_by_number() -> None:
    runtime = builders.runtime("rt", builders.SKLEARN)
    runtime["spec"]["containers"][0]["ports"] = [{"containerPort": 8085, "name": "http1"}]
    model = builders.model(
        ports=[{"containerPort": 9000, "name": "grpc"}, {"containerPort": 8085, "name": "web"}]
    )
    outcome = builders.reconcile(builders.service({"predictor": {"model": model}}), runtime)
    assert ports_of(outcome) == [("grpc", 9000, 9000, H2C), ("web", 80, 8085, None)]
