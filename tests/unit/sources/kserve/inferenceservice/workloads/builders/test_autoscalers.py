"""The autoscaler of a component, and the removal of its previous one."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import HPA, SCALED_OBJECT
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from tests.unit.sources.kserve.inferenceservice import builders

BY_CPU = {"metrics": [{"type": "Resource", "resource": {"name": "cpu"}}]}
CUSTOM = {"containers": [{"name": "kserve-container", "image": "example/server:1"}]}
OF_PREDICTOR = {kind[1]: Ref(*kind, "team-a", "iris-predictor") for kind in (HPA, SCALED_OBJECT)}


def scaled(chosen: str = "hpa", **predictor: Any) -> Raw:
    spec = {"predictor": {**CUSTOM, "autoScaling": BY_CPU, **predictor}}
    return builders.service(spec, annotations={CLASS_ANNOTATION: chosen})


def stored(obj: Raw) -> dict[Ref, Any]:
    return {ref_of(made): made for made in builders.step(obj).changes.created}


def test_an_autoscaler_that_an_api_server_filled_in_is_left_alone() -> None:
    """Server defaults are not drift, but another actor's edit is reverted."""
    obj = scaled(maxReplicas=5)
    made = stored(obj)
    scaler = made.pop(OF_PREDICTOR["HorizontalPodAutoscaler"])
    window = {"scaleUp": {"stabilizationWindowSeconds": 0}}
    filled = {**scaler, "spec": {**scaler["spec"], "behavior": window}}
    assert builders.step(obj, filled, *made.values()).changes.changed == ()
    other = {**scaler, "spec": {**scaler["spec"], "maxReplicas": 9}}
    (changed,) = builders.step(obj, other, *made.values()).changes.changed
    assert changed["spec"]["maxReplicas"] == 5


@pytest.mark.parametrize(
    ("before", "after", "gone", "of_kserve"),
    [
        ("hpa", "none", "HorizontalPodAutoscaler", True),
        ("hpa", "external", "HorizontalPodAutoscaler", True),
        ("hpa", "keda", "HorizontalPodAutoscaler", False),
        ("keda", "hpa", "ScaledObject", False),
        ("keda", "none", "ScaledObject", False),
    ],
)
def test_changing_the_class_deletes_the_old_autoscaler(
    before: str, after: str, gone: str, of_kserve: bool
) -> None:
    """KServe leaves some of them behind."""
    made = stored(scaled(before)).values()
    assert builders.step(scaled(after), *made).changes.deleted == (OF_PREDICTOR[gone],)
    kserve = builders.step(scaled(after), *made, chosen=builders.settings("kserve"))
    assert kserve.changes.deleted == ((OF_PREDICTOR[gone],) if of_kserve else ())


def test_autoscaler_of_a_removed_canary_is_deleted() -> None:
    """KServe leaves it behind before 0.21."""
    runtime = builders.runtime("rt", builders.SKLEARN)
    predictor = {"model": builders.model()}
    canary = {"trafficPercent": 10, "predictor": {"name": "b", **predictor}}
    with_canary = builders.service({"predictor": predictor, "canary": [canary]})
    made = builders.step(with_canary, runtime).changes.created
    without = builders.service({"predictor": predictor})
    for compat, release, kinds in (
        ("better", "0.20", ["Deployment", "HorizontalPodAutoscaler", "Service"]),
        ("kserve", "0.21", ["Deployment", "HorizontalPodAutoscaler", "Service"]),
        ("kserve", "0.20", ["Deployment", "Service"]),
    ):
        chosen = builders.settings(compat, kserve_release=release)
        step = builders.step(without, runtime, *made, chosen=chosen)
        assert sorted(ref.kind for ref in step.changes.deleted) == kinds


def test_a_stopped_service_has_no_autoscaler() -> None:
    obj = scaled()
    stopped = {**obj["metadata"]["annotations"], "serving.kserve.io/stop": "true"}
    again = {**obj, "metadata": {**obj["metadata"], "annotations": stopped}}
    gone = builders.step(again, *stored(obj).values()).changes.deleted
    assert OF_PREDICTOR["HorizontalPodAutoscaler"] in gone


@pytest.mark.parametrize("chosen", ["hpa", "keda"])
def test_removed_scaling_behavior_updates_the_autoscaler(chosen: str) -> None:
    slowly = {"scaleDown": {"stabilizationWindowSeconds": 3600}}
    made = stored(scaled(chosen, autoScaling={**BY_CPU, "behavior": slowly})).values()
    before = [managed_fields.compact(applied(obj)) for obj in made]
    (changed,) = builders.step(scaled(chosen), *before).changes.changed
    assert changed["kind"] == OF_CLASS[chosen]


OF_CLASS = {"hpa": "HorizontalPodAutoscaler", "keda": "ScaledObject"}


def applied(obj: Raw) -> Raw:
    """Add managed fields that show that we applied the whole spec."""
    entry = {
        "manager": "ingressctl-inferenceservice",
        "operation": "Apply",
        "fieldsType": "FieldsV1",
        "fieldsV1": {"f:spec": fields(obj["spec"])},
    }
    return {**obj, "metadata": {**obj["metadata"], "managedFields": [entry]}}


def fields(value: Any) -> dict[str, Any]:
    return (
        {f"f:{key}": fields(inner) for key, inner in value.items()}
        if isinstance(value, dict)
        else {}
    )
