"""Which conditions make `wait` exit early."""

from datetime import UTC, datetime
from typing import Any

import pytest

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.describe import inspector, wait_conditions
from ingressctl.plan.describe.wait_conditions import WaitCondition, WaitStatus
from ingressctl.reconcile import registry
from tests.unit.plan.describe import owner_chains
from tests.unit.plan.describe.owner_chains import build_object, ready

NOW = datetime(2026, 5, 1, 12, 5, tzinfo=UTC)
CONFIG = {"apiVersion": "v1", "kind": "ConfigMap",
          "metadata": {"name": "inferenceservice-config", "namespace": "kserve"}}  # fmt: skip


def evaluate(*objects: dict[str, Any], settings: Settings = Settings()) -> WaitStatus:  # noqa: B008
    description = inspector.describe(
        objects[0],
        Snapshot.of([*objects, owner_chains.RUNTIME]),
        settings,
        now=NOW,
        providers=registry.load_providers(),
    )
    return wait_conditions.evaluate(description, WaitCondition(), settings)


def deployment(name: str, reason: str, owner: dict[str, Any]) -> dict[str, Any]:
    status = ready("False", reason, kind="Progressing")
    return build_object("apps/v1", "Deployment", name, owner=owner, status=status)


def format_status(outlook: WaitStatus) -> str:
    assert outlook.cause is not None
    return outlook.cause.text


def test_ready_is_met() -> None:
    assert evaluate(owner_chains.service(**ready("True"))) == WaitStatus(True)


def test_the_generation_of_the_deployment_does_not_hold_up_a_ready_service() -> None:
    """KServe copies it to `observedGeneration`, which lags forever after a routing edit."""
    obj = owner_chains.service(**ready("True"), observedGeneration=1)
    obj["metadata"]["generation"] = 2
    assert evaluate(obj).met


def test_an_image_that_may_still_come_is_waited_for() -> None:
    outlook = evaluate(*owner_chains.build_stuck_canary())
    assert (outlook.met, outlook.is_terminal) == (False, False)
    assert "ImagePullBackOff" in format_status(outlook)


def test_a_deployment_that_gave_up_is_over() -> None:
    isvc = owner_chains.service(**ready("False", "x"))
    outlook = evaluate(isvc, deployment("m-predictor", "ProgressDeadlineExceeded", isvc))
    assert outlook.is_terminal
    assert "Deployment a/m-predictor: ProgressDeadlineExceeded" in format_status(outlook)


def test_a_canary_that_gave_up_is_not() -> None:
    """The service becomes ready without the failed canary."""
    isvc = owner_chains.service(**ready("False", "x"))
    assert not evaluate(
        isvc, deployment("m-two-predictor", "ProgressDeadlineExceeded", isvc)
    ).is_terminal


def test_an_image_name_that_is_none_is_over() -> None:
    isvc = owner_chains.service(**ready("False", "x"))
    predictor = deployment("m-predictor", "Slow", isvc)
    replicas = build_object("apps/v1", "ReplicaSet", "r", owner=predictor, spec={"replicas": 1})
    outlook = evaluate(
        isvc, predictor, replicas, owner_chains.waiting_pod(replicas, "InvalidImageName")
    )
    assert outlook.is_terminal
    assert "InvalidImageName" in format_status(outlook)


def test_a_foreign_object_is_over() -> None:
    isvc = owner_chains.service(**ready("Unknown"))
    fine = [
        build_object(
            "apps/v1", "Deployment", name, owner=isvc, status=ready("True", kind="Available")
        )
        for name in ("m-predictor", "m-two-predictor")
    ]
    outlook = evaluate(isvc, build_object("networking.k8s.io/v1", "Ingress", "m", spec={}), *fine)
    assert outlook.is_terminal
    assert "IC5101" in format_status(outlook)


def test_a_configuration_that_cannot_be_read_is_over() -> None:
    outlook = evaluate(
        owner_chains.service(**ready("Unknown")), {**CONFIG, "data": {"ingress": "{"}}
    )
    assert outlook.is_terminal


def test_an_object_that_admission_refuses_is_over() -> None:
    isvc = owner_chains.service(**ready("Unknown"))
    isvc["spec"]["canary"][0]["trafficPercent"] = 200
    del isvc["metadata"]["uid"]
    outlook = evaluate(isvc)
    assert outlook.is_terminal
    assert "IC1302" in format_status(outlook)


def test_routes_of_a_kind_that_is_not_served_are_over() -> None:
    isvc = owner_chains.service(**ready("Unknown"))
    fine = [
        build_object(
            "apps/v1", "Deployment", name, owner=isvc, status=ready("True", kind="Available")
        )
        for name in ("m-predictor", "m-two-predictor")
    ]
    kind = ("gateway.networking.k8s.io", "HTTPRoute")
    settings = Settings(provider="gateway_api", absent=frozenset((kind,)))
    outlook = evaluate(isvc, *fine, settings=settings)
    assert outlook.is_terminal
    assert "httproutes.gateway.networking.k8s.io" in format_status(outlook)


def test_host_in_use_is_terminal() -> None:
    isvc = owner_chains.service(
        conditions=[
            {"type": "Ready", "status": "False", "reason": "HostInUse", "message": "of x"},
        ]
    )
    assert evaluate(isvc).is_terminal


def test_a_model_that_will_not_load_is_over() -> None:
    isvc = owner_chains.service(
        **ready("False", "x"),
        modelStatus={
            "transitionStatus": "InvalidSpec",
            "lastFailureInfo": {"reason": "ModelLoadFailed", "message": "no such file"},
        },
    )
    outlook = evaluate(isvc)
    assert outlook.is_terminal
    assert "ModelLoadFailed: no such file" in format_status(outlook)


def test_a_runtime_may_still_come() -> None:
    """The status can still report a missing runtime after it has been created."""
    info = {"reason": "NoSupportingRuntime", "message": "none fits"}
    model_status = {"transitionStatus": "InvalidSpec", "lastFailureInfo": info}
    assert not evaluate(
        owner_chains.service(**ready("False", "x"), modelStatus=model_status)
    ).is_terminal


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("condition=Ready", WaitCondition("Ready", "True")),
        ("condition=Available=False", WaitCondition("Available", "False")),
        ("condition=x.io/Done=Unknown", WaitCondition("x.io/Done", "Unknown")),
    ],
)
def test_wait_condition_is_parsed(text: str, expected: WaitCondition) -> None:
    assert wait_conditions.parse(text) == expected


@pytest.mark.parametrize("text", ["", "Ready", "delete", "condition=", "condition=A=Maybe"])
def test_invalid_wait_condition_is_rejected(text: str) -> None:
    with pytest.raises(wait_conditions.WaitConditionError):
        wait_conditions.parse(text)


FORMER = build_object(
    "serving.kserve.io/v1beta1", "InferenceService", "m", metadata={"uid": "former"}
)


@pytest.mark.parametrize(
    "place", [("networking.k8s.io/v1", "Ingress", "m"), ("v1", "Service", "m-predictor")]
)
@pytest.mark.parametrize(
    ("more", "over"),
    [
        ({}, True),
        ({"metadata": {"deletionTimestamp": owner_chains.CREATED}}, False),
        ({"owner": FORMER}, False),
    ],
    ids=["foreign", "being deleted", "of a former self"],
)
def test_an_object_in_the_way_ends_the_wait_only_if_it_stays(
    place: tuple[str, str, str], more: dict[str, Any], *, over: bool
) -> None:
    text = f"{place[1]} a/{place[2]} exists and is not owned by InferenceService a/m"
    isvc = owner_chains.service(**ready("False", "ObjectNotOwned", text))
    fine = [
        build_object(
            "apps/v1", "Deployment", name, owner=isvc, status=ready("True", kind="Available")
        )
        for name in ("m-predictor", "m-two-predictor")
    ]
    assert evaluate(isvc, build_object(*place, spec={}, **more), *fine).is_terminal is over
    assert not evaluate(isvc, *fine).is_terminal, "it has gone, and the status does not say so yet"
