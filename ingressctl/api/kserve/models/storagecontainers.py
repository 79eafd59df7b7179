"""The ClusterStorageContainer v1alpha1 model."""

from typing import Literal

from ingressctl.api.kserve.models.inferenceservices import Metadata
from ingressctl.api.kserve.models.pods import Container, StrictModel


class SupportedUriFormat(StrictModel):
    """A prefix or regular expression for the storage URIs that the container supports."""

    prefix: str | None = None
    regex: str | None = None


class Spec(StrictModel):
    """The download container and the storage URIs that it handles."""

    container: Container
    supportedUriFormats: list[SupportedUriFormat]
    supportsMultiModelDownload: bool | None = None
    workloadType: Literal["initContainer", "localModelDownloadJob"] | None = None


class ClusterStorageContainer(StrictModel):
    """A ClusterStorageContainer defines a container that downloads models."""

    metadata: Metadata
    spec: Spec
    disabled: bool | None = None
