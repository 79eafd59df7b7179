"""Validation of InferenceServices: each error names its field and a remedy."""

import copy
import datetime
from typing import Any

import pytest
from hypothesis import given

from ingressctl.api import admission
from ingressctl.api.admission import gpus, scaling
from ingressctl.api.kserve.inferenceservices import (
    MODE_ANNOTATION,
    FieldTypeError,
    InferenceService,
)
from ingressctl.core.compat.differences import BETTER, KSERVE, Compat
from tests.unit.api.admission import builders
from tests.unit.api.admission.builders import (
    MODEL,
    STANDARD,
    canary,
    canary_service,
    collect_errors,
    runtime,
    service,
)


@pytest.mark.slow
@given(builders.OBJECTS, builders.OBJECTS, builders.KINDS, builders.COMPATS)
def test_validation_never_raises_on_arbitrary_json(
    new: dict[str, Any], old: dict[str, Any], kind: Any, compat: Compat
) -> None:
    for operation in ("create", "update", "delete"):
        admission.validate(
            {**new, "kind": kind},
            old=old if operation == "update" else None,
            operation=operation,
            config=builders.CONFIG,
            differs=compat.is_enabled,
            peers=[old, {**new, "kind": kind}],
        )


@pytest.mark.slow
@given(builders.SERVICES | builders.corrupted_services(), builders.COMPATS)
def test_every_admission_error_has_a_path_and_a_remedy(obj: dict[str, Any], compat: Compat) -> None:
    admitted = admission.admit(
        obj, operation="create", config=builders.CONFIG, differs=compat.is_enabled
    )
    assert all(refusal.path and refusal.remedy for refusal in admitted.refusals)


@pytest.mark.parametrize(
    ("field", "bits"),
    [
        ("minReplicas", 32),
        ("maxReplicas", 32),
        ("scaleTarget", 32),
        ("timeout", 64),
        ("containerConcurrency", 64),
        ("canaryTrafficPercent", 64),
    ],
)
def test_integer_overflow_is_rejected(field: str, bits: int) -> None:
    """The reconciler rejects it too, in case the object was stored without the webhook."""
    path, most = f"spec.predictor.{field}", 2 ** (bits - 1) - 1
    errors = collect_errors(canary_service(**{field: most + 1}))
    assert f"{most + 1} into Go value of type int{bits}" in errors[path]
    with pytest.raises(FieldTypeError) as caught:
        InferenceService(service({"predictor": {field: most + 1}}))
    assert caught.value.path == path
    InferenceService(service({"predictor": {field: most}}))


def test_all_schema_errors_are_reported_together() -> None:
    obj = canary_service(canary("10"), minReplicas="two", model={"storageUri": 3})
    obj["metadata"]["labels"] = {"team": True}
    assert collect_errors(obj) == {
        "metadata.labels.team": 'InferenceService.serving.kserve.io "iris" is invalid: '
        'metadata.labels.team: Invalid value: "boolean": metadata.labels.team in body must be '
        'of type string: "boolean"',
        "spec.predictor.minReplicas": 'InferenceService.serving.kserve.io "iris" is invalid: '
        'spec.predictor.minReplicas: Invalid value: "string": spec.predictor.minReplicas in body '
        'must be of type integer: "string"',
        "spec.predictor.model.storageUri": 'InferenceService.serving.kserve.io "iris" is '
        'invalid: spec.predictor.model.storageUri: Invalid value: "integer": '
        'spec.predictor.model.storageUri in body must be of type string: "integer"',
        "spec.predictor.model.modelFormat": 'InferenceService.serving.kserve.io "iris" is '
        "invalid: spec.predictor.model.modelFormat: Required value",
        "spec.canary[0].trafficPercent": 'InferenceService.serving.kserve.io "iris" is invalid: '
        'spec.canary[0].trafficPercent: Invalid value: "string": spec.canary[0].trafficPercent '
        'in body must be of type integer: "string"',
    }


@pytest.mark.parametrize(
    ("fields", "path", "wanted", "found"),
    [
        ({"timeout": 1.5}, "timeout", "integer", "number"),
        ({"timeout": True}, "timeout", "integer", "boolean"),
        ({"timeout": datetime.date(2026, 1, 1)}, "timeout", "integer", "date"),
        ({"containers": {}}, "containers", "array", "object"),
        ({"containers": [None]}, "containers[0]", "object", "null"),
        ({"containers": [[]]}, "containers[0]", "object", "array"),
        ({"labels": {"a": 1}}, "labels.a", "string", "integer"),
        ({"batcher": "on"}, "batcher", "object", "string"),
        (
            {"automountServiceAccountToken": "no"},
            "automountServiceAccountToken",
            "boolean",
            "string",
        ),
    ],
)
def test_type_errors_match_the_api_server_messages(
    fields: dict[str, Any], path: str, wanted: str, found: str
) -> None:
    errors = collect_errors(service({"predictor": {"model": MODEL, **fields}}))
    path = f"spec.predictor.{path}"
    assert errors == {
        path: f'InferenceService.serving.kserve.io "iris" is invalid: {path}: Invalid value: '
        f'"{found}": {path} in body must be of type {wanted}: "{found}"'
    }


def test_unsupported_value_error_lists_the_supported_values() -> None:
    errors = collect_errors(service({"predictor": {"model": MODEL, "scaleMetric": "gpu"}}))
    assert errors["spec.predictor.scaleMetric"].endswith(
        'Unsupported value: "gpu": supported values: "cpu", "memory", "concurrency", "rps"'
    )


def test_null_is_absent() -> None:
    spec = {"predictor": {"model": MODEL, "timeout": None, "logger": None}, "transformer": None}
    assert collect_errors(service(spec)) == {}


def test_a_canary_model_needs_no_name() -> None:
    """KServe's full CRD requires one."""
    assert collect_errors(canary_service(canary(10))) == {}


@pytest.mark.parametrize(
    ("obj", "path"),
    [
        (service(name="Iris"), "metadata.name"),
        (service({"predictor": {"minReplicas": 1}}), "spec.predictor"),
        (service({"predictor": {"sklearn": {}, "onnx": {}}}), "spec.predictor"),
        (
            service({"predictor": {"sklearn": {}, "containers": [{"name": "kserve-container"}]}}),
            "spec.predictor",
        ),
        (service({"predictor": {"model": MODEL}, "transformer": {}}), "spec.transformer"),
        (service({"predictor": {"model": MODEL}, "explainer": {}}), "spec.explainer"),
        (
            service({"predictor": {"model": MODEL, "containerConcurrency": -1}}),
            "spec.predictor.containerConcurrency",
        ),
        (service({"predictor": {"model": MODEL, "logger": {}}}), "spec.predictor.logger.mode"),
        (
            service({"predictor": {"model": MODEL, "deploymentStrategy": {}}}),
            "spec.predictor.deploymentStrategy",
        ),
        (
            service({"predictor": {"model": MODEL, "scaleMetric": "cpu"}}),
            "spec.predictor.scaleMetric",
        ),
        (
            service({"predictor": {"model": {**MODEL, "name": "mine"}}}),
            "spec.predictor.model.name",
        ),
        (
            service(annotations={scaling.CLASS_ANNOTATION: "vpa"}),
            f"metadata.annotations[{scaling.CLASS_ANNOTATION}]",
        ),
        (
            service(
                {
                    "predictor": {
                        "model": MODEL,
                        "containers": [
                            {"name": "transformer-container", "env": [{"name": "STORAGE_URI"}]}
                        ],
                    }
                }
            ),
            "spec.predictor.containers[0].env",
        ),
    ],
)
def test_the_path_names_the_field(obj: dict[str, Any], path: str) -> None:
    assert list(collect_errors(obj)) == [path]


@pytest.mark.parametrize("metric", ["cpu", "memory"])
def test_standard_mode_scales_by_resources(metric: str) -> None:
    annotations = {**STANDARD, scaling.CLASS_ANNOTATION: "hpa"}
    spec = {"predictor": {"model": MODEL, "scaleMetric": metric, "deploymentStrategy": {}}}
    spec["predictor"]["scaleTarget"] = 80
    assert collect_errors(service(spec, annotations=annotations)) == {}
    spec["predictor"]["scaleTarget"] = 0
    assert list(collect_errors(service(spec, annotations=annotations))) == [
        "spec.predictor.scaleTarget"
    ]


@pytest.mark.parametrize(
    ("annotations", "fields", "wanted"),
    [
        ({**STANDARD, scaling.CLASS_ANNOTATION: "keda"}, {"scaleMetric": "cpu"}, "scaleMetric"),
        ({**STANDARD, scaling.CLASS_ANNOTATION: "hpa"}, {"scaleMetric": "rps"}, "scaleMetric"),
        ({**STANDARD, scaling.CLASS_ANNOTATION: "hpa"}, {"scaleTarget": 101}, "scaleTarget"),
        ({**STANDARD, scaling.CLASS_ANNOTATION: "none"}, {"scaleTarget": 101}, None),
        ({}, {"scaleMetric": "rps", "scaleTarget": 0}, "scaleTarget"),
        ({}, {"scaleMetric": "rps", "scaleTarget": 1}, None),
        ({scaling.KNATIVE_CLASS_ANNOTATION: scaling.KNATIVE_HPA}, {"scaleMetric": "cpu"}, None),
    ],
)
def test_the_autoscaler_decides_on_the_metric(
    annotations: dict[str, str], fields: dict[str, Any], wanted: str | None
) -> None:
    obj = service({"predictor": {"model": MODEL, **fields}}, annotations=annotations)
    assert list(collect_errors(obj)) == ([f"spec.predictor.{wanted}"] if wanted else [])


BY_CPU = {"metrics": [{"type": "Resource", "resource": {"name": "cpu"}}]}
BY_KEDA = {scaling.CLASS_ANNOTATION: "keda"}


@pytest.mark.parametrize(
    ("annotations", "fields", "wanted"),
    [
        ({}, {"scaleMetric": "concurrency", "scaleTarget": 5}, "scaleMetric"),
        ({}, {"scaleMetric": "memory"}, "scaleTarget"),
        ({}, {"scaleMetric": "memory", "scaleTarget": 60}, None),
        ({}, {"scaleMetric": "rps", "autoScaling": BY_CPU}, None),
        ({scaling.CLASS_ANNOTATION: "none"}, {"scaleMetric": "rps"}, None),
        ({}, {"scaleMetric": "rps", "annotations": {scaling.CLASS_ANNOTATION: "none"}}, None),
        (BY_KEDA, {"minReplicas": 1}, "autoScaling"),
        ({}, {"annotations": BY_KEDA}, "autoScaling"),
        (BY_KEDA, {"autoScaling": BY_CPU}, None),
    ],
)
def test_scaling_fields_without_effect_are_rejected(
    annotations: dict[str, str], fields: dict[str, Any], wanted: str | None
) -> None:
    """KServe accepts these fields, and then scales on CPU or not at all."""
    obj = service({"predictor": {"model": MODEL, **fields}}, annotations=STANDARD | annotations)
    assert list(collect_errors(obj)) == ([f"spec.predictor.{wanted}"] if wanted else [])
    assert collect_errors(obj, compat=KSERVE) == {}


class TestCanaries:
    """Rules of spec.canary."""

    def test_the_sum_may_be_a_hundred(self) -> None:
        assert collect_errors(canary_service(canary(50), canary(50, "v3"))) == {}

    def test_a_sum_over_a_hundred_is_refused(self) -> None:
        errors = collect_errors(canary_service(canary(60), canary(50, "v3")))
        assert errors == {"spec.canary": "sum of canary trafficPercent values (110) must be <= 100"}

    @pytest.mark.parametrize("percent", [-1, 101])
    def test_a_percentage_has_its_own_path(self, percent: int) -> None:
        errors = collect_errors(canary_service(canary(percent)))
        assert list(errors) == ["spec.canary[0].trafficPercent"]

    @pytest.mark.parametrize("name", [None, ""])
    def test_a_name_is_required(self, name: str | None) -> None:
        errors = collect_errors(canary_service(canary(10, name)))
        assert "predictor.name is required" in errors["spec.canary[0].predictor.name"]

    def test_duplicate_name_is_reported_on_the_second_entry(self) -> None:
        errors = collect_errors(canary_service(canary(1), canary(2)))
        assert "is duplicated" in errors["spec.canary[1].predictor.name"]

    def test_each_autoscaling_field_of_a_canary_is_rejected(self) -> None:
        scaled = canary(
            1, workerSpec={}, maxReplicas=1, scaleTarget=1, scaleMetric="cpu", autoScaling={}
        )
        assert set(collect_errors(canary_service(scaled))) == {
            f"spec.canary[0].predictor.{field}"
            for field in ("workerSpec", "maxReplicas", "scaleTarget", "scaleMetric", "autoScaling")
        }

    def test_a_stopped_stable_allows_no_replicas(self) -> None:
        errors = collect_errors(canary_service(canary(1, minReplicas=1), minReplicas=0))
        assert list(errors) == ["spec.canary[0].predictor.minReplicas"]


@pytest.mark.parametrize("name", ["V2", "v_2", "-v2", "V-", "v.2", "v" * 64])
def test_names_of_predictors_must_fit_a_service(name: str) -> None:
    """KServe accepts such names, and the API server then rejects the Service forever."""
    obj = canary_service(canary(10, name), name=name + "x")
    assert set(collect_errors(obj)) == {"spec.predictor.name", "spec.canary[0].predictor.name"}
    assert collect_errors(obj, compat=KSERVE) == {}


class TestTrafficPercent:
    """canaryTrafficPercent is a percentage, and applies only in Knative mode."""

    def percent(self, value: int, **others: Any) -> dict[str, Any]:
        return service({"predictor": {"model": MODEL, "canaryTrafficPercent": value}}, **others)

    @pytest.mark.parametrize("value", [-5, 150])
    def test_canary_traffic_percent_out_of_range_is_rejected(self, value: int) -> None:
        assert list(collect_errors(self.percent(value))) == ["spec.predictor.canaryTrafficPercent"]
        assert collect_errors(self.percent(value), compat=KSERVE) == {}

    def test_it_has_no_effect_in_standard_mode(self) -> None:
        errors = collect_errors(self.percent(20, annotations=STANDARD))
        assert "spec.canary" in errors["spec.predictor.canaryTrafficPercent"]
        by_default = {"deploy": '{"defaultDeploymentMode": "RawDeployment"}'}
        assert collect_errors(self.percent(20), config=by_default)
        assert (
            collect_errors(
                self.percent(20, status={"deploymentMode": "Knative"}), config=by_default
            )
            == {}
        )

    def test_stored_canary_traffic_percent_does_not_block_other_edits(self) -> None:
        """KServe admitted the value, so only a change to it is rejected."""
        stored = self.percent(20, annotations=STANDARD)
        moved = copy.deepcopy(stored)
        moved["spec"]["predictor"]["timeout"] = 5
        assert collect_errors(moved, old=stored) == {}
        path = "spec.predictor.canaryTrafficPercent"
        assert list(collect_errors(self.percent(20, annotations=STANDARD), old=service())) == [path]
        assert list(collect_errors(self.percent(150), old=self.percent(50))) == [path]

    def test_invalid_configuration_does_not_fail_validation(self) -> None:
        assert collect_errors(self.percent(20), config={"deploy": "{"}) == {}


class TestUpdates:
    def test_the_mode_sticks(self) -> None:
        old = service(status={"deploymentMode": "Serverless"})
        errors = collect_errors(service(annotations=STANDARD), old=old)
        path = f"metadata.annotations[{MODE_ANNOTATION}]"
        assert errors == {
            path: "update rejected: deploymentMode cannot be changed from 'Knative' to 'Standard'"
        }

    def test_a_promotion_brings_the_model(self) -> None:
        renamed = service({"predictor": {"model": MODEL, "name": "v2"}})
        errors = collect_errors(renamed, old=service())
        assert errors == {"spec.predictor.name": "predictor.name change requires a model change"}
        moved = {**MODEL, "storageUri": "gs://models/v2"}
        promoted = service({"predictor": {"model": moved, "name": "v2"}})
        assert collect_errors(promoted, old=service()) == {}

    def test_terminating_object_is_not_validated(self) -> None:
        bad = service({"predictor": 3}, name="Iris")
        bad["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
        assert collect_errors(bad, old=bad) == {}
        assert collect_errors(bad)


class TestMultiNode:
    def worker(self, **worker: Any) -> dict[str, Any]:
        model = {"modelFormat": {"name": "huggingface"}, "storageUri": "pvc://claim/m"}
        return service(
            {"predictor": {"model": {**model, "runtime": "rt"}, "workerSpec": worker}},
            annotations={scaling.CLASS_ANNOTATION: "none"},
        )

    def test_a_named_runtime_needs_workers(self) -> None:
        """A runtime in the namespace hides the cluster-wide one of the same name."""
        bare, with_workers = runtime("rt"), runtime("rt", workerSpec={})
        assert list(collect_errors(self.worker(), peers=(bare,))) == [
            "spec.predictor.model.runtime"
        ]
        assert collect_errors(self.worker(), peers=(with_workers,)) == {}
        assert collect_errors(self.worker(), peers=(bare,), compat=KSERVE) == {}
        hiding = runtime("rt", namespace="team-a", workerSpec={})
        assert collect_errors(self.worker(), peers=(bare, hiding)) == {}
        assert collect_errors(self.worker(), peers=(runtime("rt", namespace="team-b"),)) == {}

    def test_stored_multi_node_service_stays_editable(self) -> None:
        peers = (peer for peer in [runtime("rt")])
        found = admission.validate(
            self.worker(),
            old=self.worker(),
            operation="update",
            config={},
            differs=BETTER.is_enabled,
            peers=peers,
        )
        assert found == ()

    def test_sizes_and_containers(self) -> None:
        errors = collect_errors(
            self.worker(
                pipelineParallelSize=0,
                tensorParallelSize=0,
                containers=[{"resources": {"limits": {"acme.io/gpu": 1}}}, {}],
            )
        )
        assert set(errors) == {
            "spec.predictor.workerSpec.pipelineParallelSize",
            "spec.predictor.workerSpec.tensorParallelSize",
            "spec.predictor.workerSpec.containers",
            "spec.predictor.workerSpec.containers[0].resources",
        }

    @pytest.mark.parametrize(
        ("annotation", "refused"),
        [(None, True), ('["acme.io/gpu"]', False), ("acme.io/gpu", True), ('{"a": 1}', True)],
    )
    def test_other_gpus_are_named_in_an_annotation(
        self, annotation: str | None, refused: bool
    ) -> None:
        obj = self.worker()
        model = obj["spec"]["predictor"]["model"]
        model["resources"] = {"requests": {"cpu": 1, "nvidia.com/gpu": 1, "acme.io/gpu": "1"}}
        if annotation:
            obj["metadata"]["annotations"][gpus.ANNOTATION] = annotation
        path = "spec.predictor.model.resources"
        assert list(collect_errors(obj)) == ([path] if refused else [])

    def test_a_model_without_storage_cannot_be_shared(self) -> None:
        obj = self.worker()
        del obj["spec"]["predictor"]["model"]["storageUri"]
        assert list(collect_errors(obj)) == ["spec.predictor.model.storageUri"]

    def test_multi_node_model_cannot_use_s3_storage(self) -> None:
        obj = self.worker()
        obj["spec"]["predictor"]["model"]["storageUri"] = "s3://bucket"
        errors = collect_errors(obj)
        assert "Storage Protocol(s3)" in errors["spec.predictor.model.storageUri"]


def test_several_containers_need_a_serving_one() -> None:
    """KServe accepts this, and then panics in every reconcile."""
    obj = service({"predictor": {"containers": [{"name": "a"}, {"name": "b"}]}})
    assert list(collect_errors(obj)) == ["spec.predictor.containers"]
    assert collect_errors(obj, compat=KSERVE) == {}


class TestStorageUris:
    def validate(self, *uris: dict[str, Any], **fields: Any) -> dict[str, str]:
        model = {"modelFormat": {"name": "sklearn"}, **fields}
        return collect_errors(service({"predictor": {"model": model, "storageUris": list(uris)}}))

    def test_mount_paths_need_a_common_parent(self) -> None:
        one = {"uri": "s3://b/one", "mountPath": "/mnt/models/one"}
        two = {"uri": "s3://b/two", "mountPath": "/mnt/models/two"}
        claim = {"uri": "pvc://c/m", "mountPath": "/data"}
        assert self.validate(one, two, claim) == {}
        apart = self.validate(one, {**two, "mountPath": "/srv/two"})
        assert (
            "[/mnt/models/one /srv/two] have no common parent"
            in apart["spec.predictor.storageUris"]
        )
        assert self.validate(one, two, claim, claim) == {
            "spec.predictor.storageUris": "PVC storage paths must be unique"
        }

    def test_storage_uri_and_storage_uris_are_mutually_exclusive(self) -> None:
        errors = self.validate({"uri": "s3://b/one"}, storageUri="s3://b/two")
        text = "Setting both StorageURI and StorageURIs is not supported."
        assert errors == {"spec.predictor.storageUris": text}
        serving = {
            "name": "kserve-container",
            "env": [{"name": "STORAGE_URI", "value": "s3://b/m"}],
        }
        custom = {"containers": [serving], "storageUris": [{"uri": "s3://b/one"}]}
        assert list(collect_errors(service({"predictor": custom}))) == [
            "spec.predictor.storageUris"
        ]

    @pytest.mark.parametrize(
        ("uri", "path"),
        [
            ({"uri": ""}, "uri"),
            ({"uri": "s3://b", "mountPath": "/"}, "mountPath"),
            ({"uri": "s3://b", "mountPath": "models"}, "mountPath"),
            ({"uri": "s3://b", "mountPath": "/mnt/../etc"}, "mountPath"),
        ],
    )
    def test_paths_are_absolute(self, uri: dict[str, Any], path: str) -> None:
        assert list(self.validate(uri)) == [f"spec.predictor.storageUris[0].{path}"]

    def test_the_path_has_a_default(self) -> None:
        spec = {"predictor": {"model": MODEL, "storageUris": [{"uri": "s3://b/one"}]}}
        stored = builders.default(service(spec))["spec"]["predictor"]["storageUris"]
        assert stored == [{"uri": "s3://b/one", "mountPath": "/mnt/models"}]


def test_no_container_sets_the_path_of_python() -> None:
    env = [{"name": "PYTHONPATH", "value": "/tmp"}]
    spec = {
        "predictor": {"model": {**MODEL, "env": env}, "initContainers": [{"env": env}]},
        "transformer": {"containers": [{"name": "kserve-container", "env": env}]},
        "explainer": {"art": {"env": env}},
    }
    assert set(collect_errors(service(spec))) == {
        "spec.predictor.model.env",
        "spec.predictor.initContainers[0].env",
        "spec.transformer.containers[0].env",
        "spec.explainer.art.env",
    }
    serving = {"name": "kserve-container", "env": env}
    errors = collect_errors(
        runtime("a", containers=[serving], workerSpec={"containers": [serving]})
    )
    assert set(errors) == {"spec.containers[0].env", "spec.workerSpec.containers[0].env"}


def test_missing_implementation_reproduces_the_kserve_panic() -> None:
    """The whole admission chain runs, because KServe's defaulting comes first."""
    empty = service({"predictor": {"minReplicas": 1}})
    texts = {
        compat.text: admission.admit(
            empty, operation="create", config={}, differs=compat.is_enabled
        )
        .refusals[0]
        .message
        for compat in (KSERVE, BETTER)
    }
    assert texts["kserve"].startswith("panic: runtime error: index out of range [0]")
    assert texts["better"].startswith("exactly one of [Name, SKLearn")


ONE = {"name": "sklearn", "version": "1", "autoSelect": True, "priority": 1}


class TestRuntimes:
    def test_runtimes_cannot_share_a_priority_for_a_format(self) -> None:
        errors = collect_errors(
            runtime("b", ONE), peers=(runtime("a", {**ONE, "name": "SKLearn"}),)
        )
        assert errors == {
            "spec.supportedModelFormats[0].priority": "same priority assigned for the model "
            "format sklearn in the clusterservingruntimes a and b"
        }

    def test_priority_conflict_names_the_namespace(self) -> None:
        one, two = (runtime(name, ONE, namespace="team-a") for name in "ab")
        (text,) = collect_errors(two, peers=(one,)).values()
        assert text.endswith(" sklearn in the servingruntimes a and b in namespace team-a")

    @pytest.mark.parametrize(
        "other",
        [
            runtime("b", ONE),
            runtime("a", ONE, disabled=True),
            runtime("a", ONE, multiModel=True),
            runtime("a", ONE, protocolVersions=["v2"]),
            runtime("a", ONE, protocolVersions=[]),
            runtime("a", {**ONE, "priority": 2}),
            runtime("a", {**ONE, "version": "2"}),
            runtime("a", {**ONE, "autoSelect": False}),
            runtime("a", ONE, namespace="team-a"),
        ],
    )
    def test_non_conflicting_runtimes_are_accepted(self, other: dict[str, Any]) -> None:
        assert collect_errors(runtime("b", ONE), peers=(other,)) == {}

    def test_one_format_has_one_priority(self) -> None:
        """KServe checks this only if another runtime exists."""
        twice = runtime("a", ONE, {**ONE, "version": "2", "priority": 2})
        path = "spec.supportedModelFormats[1].priority"
        assert list(collect_errors(twice)) == [path]
        assert collect_errors(twice, compat=KSERVE) == {}
        assert list(collect_errors(twice, compat=KSERVE, peers=(runtime("z"),))) == [path]

    def test_a_disabled_one_passes(self) -> None:
        twice = runtime("a", ONE, {**ONE, "priority": 2}, disabled=True)
        assert collect_errors(twice) == {}

    def test_workers_cannot_be_removed(self) -> None:
        errors = collect_errors(runtime("a"), old=runtime("a", workerSpec={}))
        assert errors == {
            "spec.workerSpec": "the ClusterServingRuntime a is invalid: removing workerSpec "
            "where it already exists is not allowed"
        }

    def test_unknown_gpus(self) -> None:
        resources = {"limits": {"acme.io/gpu": 1}}
        serving = {"name": "kserve-container", "resources": resources}
        worker = {"containers": [{"name": "worker-container", "resources": resources}]}
        errors = collect_errors(runtime("a", containers=[serving], workerSpec=worker))
        assert set(errors) == {
            "spec.containers[0].resources",
            "spec.workerSpec.containers[0].resources",
        }

    def test_a_priority_is_positive(self) -> None:
        path = "spec.supportedModelFormats[0].priority"
        errors = collect_errors(runtime("a", {**ONE, "priority": 0}))
        assert errors[path].endswith(f"{path} in body should be greater than or equal to 1")

    def test_parallel_size_env_var_is_rejected(self) -> None:
        serving = {"name": "kserve-container", "env": [{"name": "TENSOR_PARALLEL_SIZE"}]}
        errors = collect_errors(runtime("a", containers=[serving], workerSpec={}))
        assert list(errors) == ["spec.containers[0].env"]


def test_other_kinds_are_not_judged() -> None:
    assert collect_errors({"kind": "Service", "metadata": {"name": "Iris"}}) == {}


def test_a_negative_timeout_is_refused_unless_it_is_stored_already() -> None:
    """KServe accepts it, and then generates routes that the API server rejects."""
    stored = service({"predictor": {"model": MODEL, "timeout": -1}})
    path = "spec.predictor.timeout"
    assert collect_errors(stored) == {path: f"{path} must not be negative, got -1"}
    assert collect_errors(stored, compat=KSERVE) == {}
    assert collect_errors(stored, old=stored) == {}
    assert collect_errors(service({"predictor": {"model": MODEL, "timeout": 0}})) == {}
