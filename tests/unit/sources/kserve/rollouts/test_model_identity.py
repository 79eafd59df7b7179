"""Which edits make a new model, and which retry a canary that never started."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import rollouts
from ingressctl.sources.kserve.pods import names
from ingressctl.sources.kserve.rollouts import model_identity
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.standard_objects import build_scope


@pytest.mark.parametrize(("edited", "is_retried"), [("xgboost", True), ("sklearn", False)])
def test_only_an_edit_of_its_own_runtime_retries_a_canary(edited, is_retried):
    canary = {"predictor": {"name": "next", "model": builders.model("xgboost")}}
    obj = builders.service({"predictor": {"model": builders.model("sklearn")}, "canary": [canary]})
    runtimes = {
        "sklearn": builders.runtime("sklearn", builders.SKLEARN),
        "xgboost": builders.runtime("xgboost", builders.XGBOOST),
    }
    before = model_identity.hash_spec(build_scope(obj, *runtimes.values()), "next")
    runtimes[edited]["spec"]["containers"][0]["resources"] = {"limits": {"memory": "8Gi"}}
    after = model_identity.hash_spec(build_scope(obj, *runtimes.values()), "next")
    assert (after != before) == is_retried


def identify(patch, runtime_patch=None):
    predictor = apply_merge_patch({"model": builders.model()}, patch)
    runtime = builders.runtime("sklearn", builders.SKLEARN, **runtime_patch or {})
    return model_identity.identify_component(
        build_scope(builders.service({"predictor": predictor}), runtime), "predictor"
    )


@pytest.mark.parametrize(
    ("patch", "changed"),
    [
        ({"minReplicas": 3, "timeout": 5, "nodeSelector": {"pool": "large"}}, []),
        ({"model": {"runtime": "sklearn", "protocolVersion": "v1"}}, []),
        ({"labels": {"team": "a"}}, []),
        ({"serviceAccountName": "other"}, ["suffix"]),
        ({"model": {"workingDir": "/other"}}, ["suffix"]),
        ({"model": {"storageUri": "s3://bucket/other"}}, ["prefix", "suffix"]),
        ({"model": {"image": "other"}}, ["prefix", "suffix"]),
        ({"model": {"args": ["--other"]}}, ["prefix", "suffix"]),
        ({"volumes": [{"name": "other"}]}, ["prefix", "suffix"]),
        ({"initContainers": [{"name": "other", "image": "other"}]}, ["prefix", "suffix"]),
    ],
)
def test_only_the_fields_that_0_7_0_knew_change_the_prefix(patch, changed):
    parts = zip(
        ("prefix", "suffix"), identify({}).split("."), identify(patch).split("."), strict=True
    )
    assert [name for name, old, new in parts if old != new] == changed


@pytest.mark.parametrize(
    "build",
    [
        lambda text: {"art": {"image": text}},
        lambda text: {"art": {"runtimeVersion": text}},
        lambda text: {"storageUris": [{"uri": text}]},
        lambda text: {"containers": [{"env": [{"name": "A", "value": text}]}]},
        lambda text: {
            "containers": [{"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": text}}}]}]
        },
    ],
)
def test_another_component_is_identified_by_its_own_spec(build):
    services = (builders.service({"predictor": {}, "explainer": build(text)}) for text in "ab")
    old, new = (
        model_identity.identify_component(build_scope(obj), "explainer") for obj in services
    )
    assert rollouts.split_model(old)[0] != rollouts.split_model(new)[0]


def test_the_runtimes_workers_belong_to_a_multi_node_model():
    runtimes = (
        {"workerSpec": {"containers": [{"name": "worker-container", "image": image}]}}
        for image in "ab"
    )
    old, new = (identify({"workerSpec": {}}, runtime) for runtime in runtimes)
    assert old != new


@pytest.mark.parametrize("has_runtime", [True, False])
def test_a_canary_with_the_predictors_model_has_its_identity(has_runtime):
    obj = builders.service(
        {"predictor": {"model": builders.model()}, "canary": [{"predictor": {"name": "next"}}]}
    )
    scope = build_scope(obj, *[builders.runtime("sklearn", builders.SKLEARN)] * has_runtime)
    assert model_identity.identify_canary(scope, "next") == (identify({}) if has_runtime else "")


@pytest.mark.parametrize(
    ("patch", "is_same"),
    [
        (
            {
                "metadata": {
                    "annotations": {f"{names.INTERNAL}storage-initializer-sourceuri": "s3://b"}
                }
            },
            False,
        ),
        ({"metadata": {"annotations": {f"{names.INTERNAL}logger": "true"}}}, True),
        ({"metadata": {"annotations": {"team": "a"}}}, True),
        ({"spec": {"serviceAccountName": "other"}}, False),
        ({"spec": {"timeoutSeconds": 5}}, True),
    ],
)
def test_a_revisions_model_includes_the_storage_in_its_annotations(patch, is_same):
    old = {"metadata": {}, "spec": {"containers": [{"name": names.MAIN, "image": "v1"}]}}
    new = apply_merge_patch(old, patch)
    assert (
        model_identity.identify_revision(old) == model_identity.identify_revision(new)
    ) == is_same
    assert model_identity.has_model(old, new) == is_same


@pytest.mark.parametrize("field", ["containerStatuses", "initContainerStatuses"])
def test_an_image_is_identified_by_its_digest_in_any_registry(field):
    first, mirrored, other, unresolved = (
        model_identity.hash_images({"status": {field: [{"imageDigest": image}, {}]}})
        for image in ("a@1", "b@1", "a@2", "")
    )
    assert first == mirrored != other
    assert unresolved == ""


def test_the_runtimes_workers_do_not_belong_to_a_single_node_model():
    workers = {"workerSpec": {"containers": [{"name": "worker-container", "image": "a"}]}}
    assert identify({"model": {"runtime": "sklearn"}}, workers) == identify({})
