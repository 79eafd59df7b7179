"""A typed view of InferenceGraph v1alpha1 for the reconciler and the router.

KServe's fields keep their meaning. Fields marked "Extension" are specific to ingressctl; they are
optional and are not serialized when unset. Admission uses the full model in
`models/inferencegraphs.py`.
"""

from collections.abc import Iterator, Mapping
from typing import Any, Literal

import msgspec

from ingressctl.api.formats.go import integers
from ingressctl.api.formats.go.integers import Int32, Int64
from ingressctl.api.records import replace

GROUP = "serving.kserve.io"
KIND = (GROUP, "InferenceGraph")
ROOT = "root"
TAG_FILTERS = "tagFilters"

RouterType = Literal["Sequence", "Splitter", "Ensemble", "Switch"]
Dependency = Literal["", "Soft", "Hard"]


class Retries(msgspec.Struct, frozen=True, gc=False, omit_defaults=True):
    """Extension: the retry policy for calls that are known not to have reached the step.

    `statuses` lists response codes that are also safe to retry. `backoff` is the delay before the
    first retry, as a Gateway API duration, and doubles on each retry.
    """

    attempts: Int64 = 1
    backoff: str = "25ms"
    statuses: list[Int64] | None = None


class Fallback(msgspec.Struct, frozen=True, gc=False, omit_defaults=True):
    """Extension: the target to call when a step has failed after all retries."""

    nodeName: str = ""
    serviceName: str = ""
    serviceUrl: str = ""
    graphName: str = ""


class Step(msgspec.Struct, frozen=True, gc=False, omit_defaults=True):
    """A step of a node. Fields are in KServe's serialization order."""

    name: str = ""
    nodeName: str = ""
    serviceName: str = ""
    serviceUrl: str = ""
    data: str = ""
    mapPredictionsToInstances: bool = False
    weight: Int64 | None = None
    condition: str = ""
    dependency: Dependency = ""
    graphName: str = ""
    """Extension: targets another InferenceGraph in the same namespace."""
    path: str = ""
    """Extension: overrides the protocol's default request path."""
    appProtocol: str = ""
    """Extension: kubernetes.io/h2c selects cleartext HTTP/2."""
    timeout: str = ""
    """Extension: the timeout for each attempt, as a Gateway API duration."""
    retries: Retries | None = None
    fallback: Fallback | None = None
    concurrency: Int64 | None = None
    """Extension: maximum in-flight calls per process. Further calls are queued."""
    requestHeaders: list[str] | None = None
    """Extension: patterns of additional client headers to forward to this step."""
    responseHeaders: list[str] | None = None
    """Extension: patterns of additional response headers to return to the client."""


class Node(msgspec.Struct, frozen=True, gc=False, omit_defaults=True):
    """A group of steps and the router type that runs them."""

    routerType: RouterType
    steps: list[Step] | None = None


class RouterTimeouts(msgspec.Struct, frozen=True, gc=False, omit_defaults=True):
    """Timeouts of the router's HTTP server and client, in seconds."""

    serverRead: Int64 | None = None
    serverWrite: Int64 | None = None
    serverIdle: Int64 | None = None
    serviceClient: Int64 | None = None


class TagFilter(msgspec.Struct, frozen=True, gc=False):
    """The only tags that a request may have in `header`. Any other one gets `error`."""

    header: str
    allowed: tuple[str, ...]
    error: str

    def refuses(self, tag: str) -> bool:
        """Return whether a value of the header is refused. An empty one counts as no tag."""
        return bool(tag) and tag not in self.allowed


class Spec(msgspec.Struct, frozen=True, gc=False, omit_defaults=True):
    """The graph's nodes and the settings of its router pods."""

    nodes: dict[str, Node]
    resources: dict[str, Any] = {}
    affinity: dict[str, Any] | None = None
    timeout: Int64 | None = None
    routerTimeouts: RouterTimeouts | None = None
    minReplicas: Int32 | None = None
    maxReplicas: Int32 | None = None
    scaleTarget: Int32 | None = None
    scaleMetric: str | None = None
    tolerations: list[dict[str, Any]] | None = None
    nodeSelector: dict[str, str] | None = None
    nodeName: str = ""
    serviceAccountName: str = ""
    requestHeaders: list[str] | None = None
    """Extension: patterns of client headers to forward to every step."""
    responseHeaders: list[str] | None = None
    """Extension: patterns of step response headers to return to the client."""
    maxRequestBytes: Int64 | None = None
    """Extension: the maximum request body size. Larger requests get a 413."""
    tagFilters: tuple[TagFilter, ...] = ()
    """No field of an InferenceGraph: the controller adds it to the graph that routers mount."""


def parse_spec(spec: Mapping[str, Any]) -> Spec:
    """Parse a raw spec. Raises msgspec.ValidationError with the field path.

    As in the API server, null counts as absent and 100.0 as 100.
    """
    return msgspec.convert(_normalize(spec), Spec)


def iter_targets(spec: Spec) -> Iterator[Step | Fallback]:
    """Yield every step and fallback, ordered by node name."""
    for _, node in sorted(spec.nodes.items()):
        for step in node.steps or ():
            yield step
            if step.fallback is not None:
                yield step.fallback


def parse_lenient(graph: Mapping[str, Any]) -> Spec | None:
    """Parse an object's spec without checking enum values. Return None on a type error.

    KServe's minimal CRD does not validate the spec, so its webhook receives such objects.
    """
    spec = graph.get("spec")
    nodes = spec.get("nodes") if isinstance(spec, Mapping) else None
    if not isinstance(spec, Mapping) or not isinstance(nodes, Mapping):
        return None
    try:
        parsed = parse_spec(
            {**spec, "nodes": {name: _mask_enums(node) for name, node in nodes.items()}}
        )
    except msgspec.ValidationError:
        return None
    original = {name: _restore_enums(node, nodes[name]) for name, node in parsed.nodes.items()}
    return replace(parsed, nodes=original)


def _mask_enums(node: Any) -> Any:
    if not isinstance(node, Mapping):
        return node
    steps = node.get("steps")
    if isinstance(steps, list):
        steps = [_drop_field(step, "dependency") for step in steps]
    return {**node, "steps": steps, "routerType": "Sequence"}


def _restore_enums(node: Node, raw: Mapping[str, Any]) -> Node:
    steps = [
        replace(step, dependency=original.get("dependency") or "")
        for step, original in zip(node.steps or (), raw.get("steps") or (), strict=True)
    ]
    router_type: Any = raw.get("routerType") or ""
    return replace(node, routerType=router_type, steps=steps or None)


def _drop_field(value: Any, field: str) -> Any:
    if not isinstance(value, Mapping):
        return value
    return {name: inner for name, inner in value.items() if name != field}


def _normalize(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {name: _normalize(inner) for name, inner in value.items() if inner is not None}
    if isinstance(value, list):
        return [_normalize(inner) for inner in value]
    return integers.normalize(value)
