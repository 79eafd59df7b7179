"""KServe's default runtimes, reduced to the fields that selection and routing need.

They are assumed when offline input has no ClusterServingRuntime, so that an InferenceService can be
rendered on its own. None declares ports. Images are omitted because they depend on the
installation.
"""

from collections.abc import Iterable
from functools import cache
from typing import Any, NamedTuple

from ingressctl.api.refs import Raw

SERVER_TYPE_ANNOTATION = "serving.kserve.io/server-type"


class _RuntimeSummary(NamedTuple):
    """Formats are ``name:version,version@priority``. A leading ``!`` disables autoSelect."""

    server_type: str
    formats: tuple[str, ...]
    protocols: tuple[str, ...] = ("v1", "v2")
    name: str = ""
    workers: bool = False


_ROWS = (
    _RuntimeSummary("autogluonserver", ("autogluon:1@1",)),
    _RuntimeSummary(
        "huggingfaceserver",
        ("huggingface:1@2",),
        ("v2", "v1"),
        name="huggingfaceserver-multinode",
        workers=True,
    ),
    _RuntimeSummary("huggingfaceserver", ("huggingface:1@1",), ("v2", "v1")),
    _RuntimeSummary("lgbserver", ("lightgbm:4@1",)),
    _RuntimeSummary(
        "mlserver",
        ("sklearn:0,1@2", "xgboost:1,2@2", "lightgbm:3,4@2", "mlflow:1,2@1"),
        ("v2",),
    ),
    _RuntimeSummary("paddleserver", ("paddle:2@1",)),
    _RuntimeSummary("pmmlserver", ("pmml:3,4@1",)),
    _RuntimeSummary("predictiveserver", ("!sklearn:1@3", "!xgboost:2@3", "!lightgbm:4@3")),
    _RuntimeSummary("sklearnserver", ("sklearn:1@1",)),
    _RuntimeSummary("tensorflow-serving", ("tensorflow:1,2@2",), ("v1", "grpc-v1")),
    _RuntimeSummary("torchserve", ("pytorch:1@2",), ("v1", "v2", "grpc-v2")),
    _RuntimeSummary(
        "tritonserver",
        (
            "tensorrt:8@1",
            "tensorflow:1,2@1",
            "onnx:1@1",
            "!pytorch:1@",
            "triton:2@1",
        ),
        ("v2", "grpc-v2"),
    ),
    _RuntimeSummary("vllmserver", ("vLLM:1@1",), ()),
    _RuntimeSummary("xgbserver", ("xgboost:2@1",)),
)


@cache
def list_runtimes() -> tuple[Raw, ...]:
    """Return the default ClusterServingRuntime objects."""
    return tuple(map(_build_runtime, _ROWS))


def _build_runtime(row: _RuntimeSummary) -> Raw:
    spec: dict[str, Any] = {
        "supportedModelFormats": [entry for text in row.formats for entry in _parse_formats(text)],
        "protocolVersions": list(row.protocols),
        "containers": [{"name": "kserve-container"}],
    }
    if row.workers:
        spec["workerSpec"] = {
            "pipelineParallelSize": 1,
            "tensorParallelSize": 1,
            "containers": [{"name": "worker-container"}],
        }
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "ClusterServingRuntime",
        "metadata": {
            "name": f"kserve-{row.name or row.server_type}",
            "annotations": {SERVER_TYPE_ANNOTATION: row.server_type},
        },
        "spec": spec,
    }


def _parse_formats(text: str) -> Iterable[dict[str, Any]]:
    name, _, rest = text.removeprefix("!").partition(":")
    versions, _, priority = rest.partition("@")
    for version in versions.split(","):
        entry: dict[str, Any] = {"name": name, "version": version}
        entry["autoSelect"] = not text.startswith("!")
        if priority:
            entry["priority"] = int(priority)
        yield entry
