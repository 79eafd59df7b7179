"""The ServingRuntime and ClusterServingRuntime v1alpha1 fields used for selection."""

from pydantic import Field

from ingressctl.api.kserve.models.inferenceservices import Metadata
from ingressctl.api.kserve.models.pods import Pod, StrictModel, StringMap, WorkerSpec


class SupportedModelFormat(StrictModel):
    """A model format that the runtime can serve."""

    name: str
    version: str | None = None
    autoSelect: bool | None = None
    priority: int | None = Field(default=None, ge=1)


class Spec(Pod):
    """The runtime's supported formats and pod template."""

    supportedModelFormats: list[SupportedModelFormat] | None = None
    multiModel: bool | None = None
    disabled: bool | None = None
    protocolVersions: list[str] | None = None
    workerSpec: WorkerSpec | None = None
    labels: StringMap | None = None
    annotations: StringMap | None = None


class ServingRuntime(StrictModel):
    """A template for the pods that serve models of particular formats."""

    metadata: Metadata
    spec: Spec
