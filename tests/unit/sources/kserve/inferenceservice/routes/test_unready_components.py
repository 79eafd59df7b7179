"""An unready component keeps its routes, and their status still counts."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw
from tests.unit.sources.kserve.inferenceservice import builders

PREDICTOR = {"predictor": {"model": builders.model()}}
UNAVAILABLE = {"conditions": [{"type": "Available", "status": "False", "reason": "None"}]}
RUNTIME = builders.runtime("rt", builders.SKLEARN)


def route(name: str, status: dict[str, Any]) -> Raw:
    deployment = builders.owned("Deployment", name)
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": deployment["metadata"],
        "spec": {},
        "status": status,
    }


def parents(status: str, reason: str) -> dict[str, Any]:
    condition = {"type": "Accepted", "status": status, "reason": reason, "message": "so it is"}
    gateway = {"namespace": "kserve", "name": "kserve-gateway"}
    return {"parents": [{"parentRef": gateway, "conditions": [condition]}]}


@pytest.mark.parametrize(
    ("status", "reason", "message"),
    [
        (parents("False", "NotAllowed"), "NotAllowed", "Predictor so it is"),
        ({"parents": []}, "ParentStatusNotAvailable", "Predictor HttpRouteNotReady"),
    ],
)
def test_a_route_that_stays_is_asked_like_any_other(
    status: dict[str, Any], reason: str, message: str
) -> None:
    """KServe checks the status of all existing routes, not only those that it has just written."""
    outcome = builders.reconcile(
        builders.service(PREDICTOR),
        RUNTIME,
        builders.owned("Deployment", "iris-predictor", UNAVAILABLE),
        route("iris-predictor", status),
        route("iris", parents("True", "Accepted")),
        chosen=builders.settings("kserve"),
    )
    ready = builders.condition(outcome, "IngressReady")
    assert (ready["status"], ready["reason"], ready["message"]) == ("False", reason, message)


@pytest.mark.parametrize("provider", ["envoy", "ingress", "istio"])
def test_a_provider_without_objects_waits_as_well(provider: str) -> None:
    """The envoy provider has no route objects that could be retained."""
    outcome = builders.reconcile(
        builders.service(PREDICTOR),
        RUNTIME,
        builders.owned("Deployment", "iris-predictor", UNAVAILABLE),
        chosen=builders.settings("kserve", provider=provider),
    )
    assert builders.condition(outcome, "IngressReady")["status"] == "False"
    assert outcome.routes == ()
