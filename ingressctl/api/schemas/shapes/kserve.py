"""The shapes of KServe's kinds."""

from ingressctl.api.schemas.shapes.kubernetes import (
    Address,
    Condition,
    Container,
    DeploymentStrategy,
    JsonObject,
    Number,
    ObjectShape,
    Shape,
    Text,
)


class ModelFormat(Shape):
    name: Text = None
    version: Text = None
    autoSelect: bool | None = None
    priority: Number = None


class Model(Container):
    modelFormat: ModelFormat | None = None
    runtime: Text = None
    runtimeVersion: Text = None
    protocolVersion: Text = None
    storageUri: Text = None
    storage: Storage | None = None
    confidential: JsonObject | None = None


class Art(Model):
    type: Text = None
    config: JsonObject | None = None


class Storage(Shape):
    path: Text = None
    key: Text = None
    parameters: JsonObject | None = None


class Logger(Shape):
    mode: Text = None
    url: Text = None
    metadataHeaders: list[str] | None = None
    metadataAnnotations: list[str] | None = None


class Metric(Shape):
    metricNames: list[str] | None = None


class MetricSource(Shape):
    metric: Metric | None = None
    target: JsonObject | None = None
    authenticationRef: JsonObject | None = None


class ScalingMetric(Shape):
    resource: MetricSource | None = None
    external: MetricSource | None = None
    podmetric: MetricSource | None = None


class ScalingBehavior(Shape):
    scaleUp: JsonObject | None = None
    scaleDown: JsonObject | None = None


class AutoScaling(Shape):
    metrics: list[ScalingMetric] | None = None
    behavior: ScalingBehavior | None = None


class ComponentSpec(Shape):
    logger: Logger | None = None
    batcher: JsonObject | None = None
    art: Art | None = None
    model: Model | None = None
    sklearn: Model | None = None
    tensorflow: Model | None = None
    xgboost: Model | None = None
    pytorch: Model | None = None
    triton: Model | None = None
    onnx: Model | None = None
    huggingface: Model | None = None
    pmml: Model | None = None
    lightgbm: Model | None = None
    paddle: Model | None = None
    containers: list[Container] | None = None
    initContainers: list[JsonObject] | None = None
    volumes: list[JsonObject] | None = None
    imagePullSecrets: list[JsonObject] | None = None
    tolerations: list[JsonObject] | None = None
    nodeSelector: dict[str, str] | None = None
    affinity: JsonObject | None = None
    deploymentStrategy: DeploymentStrategy | None = None
    autoScaling: AutoScaling | None = None
    workerSpec: WorkerSpec | None = None


class WorkerSpec(Shape):
    pipelineParallelSize: Number = None
    tensorParallelSize: Number = None
    labels: dict[str, str] | None = None
    annotations: dict[str, str] | None = None
    containers: list[Container] | None = None


class CanarySpec(Shape):
    predictor: ComponentSpec | None = None


class InferenceServiceSpec(Shape):
    predictor: ComponentSpec | None = None
    transformer: ComponentSpec | None = None
    explainer: ComponentSpec | None = None
    canary: list[CanarySpec] | None = None


class ComponentStatus(Shape):
    url: Text = None
    latestReadyRevision: Text = None
    latestCreatedRevision: Text = None
    latestRolledoutRevision: Text = None
    previousRolledoutRevision: Text = None
    traffic: list[JsonObject] | None = None


class CanaryStatus(Shape):
    name: Text = None
    ready: bool | None = None
    trafficPercent: Number = None


class ModelStatus(Shape):
    states: JsonObject | None = None


class InferenceServiceStatus(Shape):
    modelStatus: ModelStatus | None = None
    conditions: list[Condition] | None = None
    components: dict[str, ComponentStatus] | None = None
    canaryStatuses: list[CanaryStatus] | None = None
    address: Address | None = None
    url: Text = None
    deploymentMode: Text = None
    servingRuntimeName: Text = None
    clusterServingRuntimeName: Text = None


class InferenceService(ObjectShape):
    spec: InferenceServiceSpec | None = None
    status: InferenceServiceStatus | None = None


class InferenceGraphStatus(Shape):
    conditions: list[Condition] | None = None
    address: Address | None = None
    url: Text = None
    deploymentMode: Text = None


class InferenceGraph(ObjectShape):
    """Covers only the status. The spec is parsed by `kserve.inferencegraphs`."""

    status: InferenceGraphStatus | None = None


class ServingRuntimeSpec(Shape):
    supportedModelFormats: list[ModelFormat] | None = None
    protocolVersions: list[str] | None = None
    containers: list[Container] | None = None
    volumes: list[JsonObject] | None = None
    imagePullSecrets: list[JsonObject] | None = None
    tolerations: list[JsonObject] | None = None
    nodeSelector: dict[str, str] | None = None
    affinity: JsonObject | None = None
    disabled: bool | None = None
    multiModel: bool | None = None
    workerSpec: WorkerSpec | None = None
    labels: dict[str, str] | None = None
    annotations: dict[str, str] | None = None


class ServingRuntime(ObjectShape):
    spec: ServingRuntimeSpec | None = None


class UriFormat(Shape):
    prefix: Text = None
    regex: Text = None


class StorageContainerSpec(Shape):
    container: Container | None = None
    workloadType: Text = None
    supportedUriFormats: list[UriFormat] | None = None


class StorageContainer(ObjectShape):
    disabled: bool | None = None
    spec: StorageContainerSpec | None = None
