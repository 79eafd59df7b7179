"""The InferenceService v1beta1 model for admission and CRD generation.

The schema is as strict as KServe's, except that a canary's model needs no name. A test keeps the
fields consistent with the msgspec view in `kserve/inferenceservices.py`.
"""

from typing import Any, Literal

from pydantic import Field

from ingressctl.api.kserve.models.pods import (
    Container,
    Int32,
    Int64,
    Object,
    Pod,
    StrictModel,
    StringMap,
    WorkerSpec,
)

ScaleMetric = Literal["cpu", "memory", "concurrency", "rps"]


class Framework(Container):
    """A model and container settings for a specific framework, such as `sklearn`."""

    storageUri: str | None = None
    storage: Object | None = None
    runtimeVersion: str | None = None
    protocolVersion: str | None = None
    confidential: Object | None = None


class ModelFormat(StrictModel):
    """Name and version of a model's format."""

    name: str
    version: str | None = None


class Model(Framework):
    """A model of any format, and optionally the runtime that serves it."""

    modelFormat: ModelFormat
    runtime: str | None = None


class Logger(StrictModel):
    """Request and response logging settings."""

    mode: str | None = None


class StorageUri(StrictModel):
    """A model location and the path at which it is mounted."""

    uri: str
    mountPath: str = "/mnt/models"


class Component(Pod):
    """Fields shared by the predictor, transformer and explainer."""

    minReplicas: Int32 | None = None
    maxReplicas: Int32 | None = None
    scaleTarget: Int32 | None = None
    scaleMetric: ScaleMetric | None = None
    autoScaling: Object | None = None
    containerConcurrency: Int64 | None = None
    timeout: Int64 | None = None
    canaryTrafficPercent: Int64 | None = None
    labels: StringMap | None = None
    annotations: StringMap | None = None
    logger: Logger | None = None
    batcher: Object | None = None
    deploymentStrategy: Object | None = None
    storageUris: list[StorageUri] | None = None


class Predictor(Component):
    """The model server. It must specify exactly one implementation."""

    name: str | None = None
    sklearn: Framework | None = None
    tensorflow: Framework | None = None
    xgboost: Framework | None = None
    pytorch: Framework | None = None
    triton: Framework | None = None
    onnx: Framework | None = None
    huggingface: Framework | None = None
    pmml: Framework | None = None
    lightgbm: Framework | None = None
    paddle: Framework | None = None
    model: Model | None = None
    workerSpec: WorkerSpec | None = None


class Transformer(Component):
    """Pre- and post-processing in its own pods."""


class Explainer(Component):
    """The model explainer, given as `art` or as custom containers."""

    art: Framework | None = None


class Canary(StrictModel):
    """A canary of the predictor in Standard mode."""

    trafficPercent: int = Field(json_schema_extra={"minimum": 0, "maximum": 100})
    predictor: Predictor


class Tracing(StrictModel):
    """OpenTelemetry settings for the model servers."""

    exporter: str | None = None
    exporterEndpoint: str | None = None
    sampler: str | None = None
    samplerArg: str | None = None


class Spec(StrictModel):
    """The components of a service."""

    predictor: Predictor
    transformer: Transformer | None = None
    explainer: Explainer | None = None
    canary: list[Canary] | None = None
    tracing: Tracing | None = None
    suspend: bool | None = None


class Metadata(StrictModel):
    """The metadata fields that validation uses."""

    name: str = ""
    namespace: str | None = None
    uid: str | None = None
    generation: int | None = None
    labels: StringMap | None = None
    annotations: StringMap | None = None
    deletionTimestamp: Any = None


class Status(StrictModel):
    """The observed state of the InferenceService."""

    deploymentMode: str | None = None


class InferenceService(StrictModel):
    """An InferenceService deploys a model and routes traffic to it."""

    metadata: Metadata
    spec: Spec
    status: Status | None = None
