"""Which storage URIs are accepted."""

from typing import Any

import pytest

from ingressctl.api.refs import Raw
from tests.unit.sources.kserve.inferenceservice import builders

RUNTIME = builders.runtime("rt", builders.SKLEARN)
AUTOSCALER = builders.configmap("config-autoscaler", "knative-serving", {})
each_mode = pytest.mark.parametrize("mode", ["Standard", "Knative"])
each_compat = pytest.mark.parametrize("compat", ["better", "kserve"])


def predictor(**model: Any) -> Raw:
    return builders.service({"predictor": {"model": builders.model(**model)}})


def storage_container(*formats: dict[str, str], **fields: Any) -> Raw:
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "ClusterStorageContainer",
        "metadata": {"name": "mine"},
        "spec": {"supportedUriFormats": list(formats), **fields.pop("spec", {})},
        **fields,
    }


@each_mode
@each_compat
@pytest.mark.parametrize(
    ("model", "text"),
    [
        ({"storageUri": "ftp://b/m"}, "StorageUri [ftp://b/m] is not supported"),
        ({"storage": {"path": "x"}}, "must provide only one of storageUri and storage.path"),
    ],
)
def test_unsupported_storage_uri_fails_the_reconcile(
    model: dict[str, Any], text: str, mode: str, compat: str
) -> None:
    chosen = builders.settings(compat)
    outcome = builders.reconcile(predictor(**model), RUNTIME, AUTOSCALER, mode=mode, chosen=chosen)
    assert (outcome.children, outcome.routes) == ((), ())
    (fault,) = outcome.errors
    assert text in fault.message


@pytest.mark.parametrize(
    "uri",
    ["hf://o/m", "oci+native://r/m", "https://a.blob.core.windows.net/c/m", "/mnt/m", "m", ""],
)
def test_built_in_uri_schemes_need_no_storage_container(uri: str) -> None:
    outcome = builders.reconcile(predictor(storageUri=uri), RUNTIME)
    assert not outcome.errors
    assert outcome.children


@pytest.mark.parametrize(
    ("container", "fetches"),
    [
        (storage_container({"prefix": "my://"}), True),
        (storage_container({"prefix": "s3://"}, {"regex": "my://[a-z]+"}), True),
        (storage_container({"prefix": "other://"}), False),
        (storage_container({"regex": "("}), False),
        (storage_container({"prefix": "my://"}, disabled=True), False),
        (
            storage_container({"prefix": "my://"}, spec={"workloadType": "localModelDownloadJob"}),
            False,
        ),
    ],
)
def test_storage_container_enables_its_uri_formats(container: Raw, fetches: bool) -> None:
    outcome = builders.reconcile(predictor(storageUri="my://model"), RUNTIME, container)
    assert bool(outcome.errors) is not fetches


def test_files_may_lack_the_storage_containers_of_their_cluster() -> None:
    """The cluster may support the URI, so it is accepted and the assumption is reported."""
    ready = builders.settings(assume="ready")
    obj = predictor(storageUri="my://model")
    outcome = builders.reconcile(obj, RUNTIME, chosen=ready)
    assert outcome.children
    assert [finding.code for finding in outcome.findings] == ["IC1204"]
    other = storage_container({"prefix": "other://"})
    assert builders.reconcile(obj, RUNTIME, other, chosen=ready).errors


def test_the_component_that_cannot_fetch_is_the_one_that_is_not_ready() -> None:
    variable = {"name": "STORAGE_URI", "value": "ftp://b/m"}
    container = {"name": "kserve-container", "image": "example/t:1", "env": [variable]}
    spec = {"predictor": {"model": builders.model()}, "transformer": {"containers": [container]}}
    outcome = builders.reconcile(builders.service(spec), RUNTIME)
    assert builders.condition(outcome, "TransformerReady")["reason"] == "ReconcileFailed"
    assert builders.condition(outcome, "PredictorReady").get("reason") != "ReconcileFailed"
