"""The full InferenceGraph v1alpha1 model for admission and CRD generation.

KServe's fields follow its full CRD, and all extensions are optional. A test keeps the fields
consistent with the msgspec view in `kserve/inferencegraphs.py`.
"""

from typing import Annotated, Any, Literal

from pydantic import AfterValidator, Field, WithJsonSchema

from ingressctl.api.formats import quantities
from ingressctl.api.kserve.models.pods import (
    Int32,
    Int64,
    Object,
    StrictModel,
    StringMap,
)

ScaleMetric = Literal["cpu", "memory", "concurrency", "rps"]


def _validate_quantity(value: object) -> object:
    if quantities.parse_quantity(value) is None:
        raise ValueError("must be a quantity such as 500m or 2Gi")
    return value


Quantity = Annotated[
    Any,
    AfterValidator(_validate_quantity),
    WithJsonSchema({"x-kubernetes-int-or-string": True, "pattern": quantities.PATTERN}),
]


class Retries(StrictModel):
    """The retry policy for a step. This is an ingressctl extension."""

    attempts: Int64 | None = None
    backoff: str | None = None
    statuses: list[Int64] | None = None


class Fallback(StrictModel):
    """The target to call when a step fails after all retries. An ingressctl extension."""

    nodeName: str | None = None
    serviceName: str | None = None
    serviceUrl: str | None = None
    graphName: str | None = None


class Step(StrictModel):
    """A step of a node. It must specify exactly one target."""

    name: str | None = None
    nodeName: str | None = None
    serviceName: str | None = None
    serviceUrl: str | None = None
    data: str | None = None
    mapPredictionsToInstances: bool | None = None
    weight: Int64 | None = None
    condition: str | None = None
    dependency: Literal["Soft", "Hard"] | None = None
    graphName: str | None = None
    path: str | None = None
    appProtocol: str | None = None
    timeout: str | None = None
    retries: Retries | None = None
    fallback: Fallback | None = None
    concurrency: Int64 | None = None
    requestHeaders: list[str] | None = None
    responseHeaders: list[str] | None = None


class Node(StrictModel):
    """A group of steps and the router type that runs them."""

    routerType: Literal["Sequence", "Splitter", "Ensemble", "Switch"]
    steps: list[Step] | None = None


class RouterTimeouts(StrictModel):
    """Timeouts of the router's HTTP server and client, in seconds."""

    serverRead: Int64 | None = None
    serverWrite: Int64 | None = None
    serverIdle: Int64 | None = None
    serviceClient: Int64 | None = None


class Resources(StrictModel):
    """Requests and limits of the router."""

    requests: dict[str, Quantity] | None = None
    limits: dict[str, Quantity] | None = None


class Spec(StrictModel):
    """The graph's nodes and the settings of its router pods."""

    nodes: dict[str, Node]
    resources: Resources | None = None
    affinity: Object | None = None
    timeout: Int64 | None = None
    routerTimeouts: RouterTimeouts | None = None
    minReplicas: Int32 | None = None
    maxReplicas: Int32 | None = None
    scaleTarget: Int32 | None = None
    scaleMetric: ScaleMetric | None = None
    tolerations: list[Object] | None = None
    nodeSelector: StringMap | None = None
    nodeName: str | None = None
    serviceAccountName: str | None = None
    requestHeaders: list[str] | None = None
    responseHeaders: list[str] | None = None
    maxRequestBytes: Int64 | None = None


class Metadata(StrictModel):
    """The metadata fields that validation uses."""

    name: str = ""
    namespace: str | None = None
    labels: StringMap | None = None
    annotations: StringMap | None = None
    deletionTimestamp: Any = Field(default=None)


class Status(StrictModel):
    """The observed state of the InferenceGraph."""

    deploymentMode: str | None = None


class InferenceGraph(StrictModel):
    """An InferenceGraph routes each request through a graph of inference services."""

    metadata: Metadata
    spec: Spec
    status: Status | None = None
