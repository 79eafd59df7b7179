"""The inputs shared by all phases of an InferenceGraph reconcile."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from ingressctl.api.kserve import route_labels
from ingressctl.api.kserve.config.configmaps import IngressConfig, RouterConfig
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import configuration, deployment_modes, metadata
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.common.configuration import KServeConfig
from ingressctl.sources.kserve.common.router_headers import TagGuard
from ingressctl.sources.kserve.inferencegraph.view import GraphView

GRAPH_LABEL = route_labels.GRAPH_LABEL
KIND_LABEL = "serving.kserve.io/kind"


class GraphScope(Value, frozen=True):
    """The graph, its configuration and the reader. `spec` has step URLs resolved."""

    graph: GraphView
    config: KServeConfig
    router: RouterConfig
    mode: str
    reader: Reader
    spec: Spec
    now: datetime | None = None
    """The time of the reconcile, or None for a scope that only renders objects."""
    tags: TagGuard = TagGuard()

    @property
    def is_standard(self) -> bool:
        """Whether the router runs as a Deployment instead of a Knative Service."""
        return self.mode == "Standard"

    @property
    def writes_workloads(self) -> bool:
        """Whether ingressctl manages the router's objects."""
        return "workloads" in self.reader.settings.write

    @property
    def mounts_graph(self) -> bool:
        """Whether the router reads the graph from a ConfigMap instead of an argument."""
        return self.router.graphSource == "ConfigMap"

    def load_ingress(self) -> IngressConfig:
        """Return the `ingress` configuration. Raises ConfigError."""
        return configuration.load_ingress(self.reader)

    def build_ref(self, kind: Kind, name: str = "") -> Ref:
        """Return the Ref of an owned object, named after the graph by default."""
        return Ref(*kind, self.graph.namespace, name or self.graph.name)

    def get_propagated_annotations(self) -> dict[str, str]:
        """Return the graph's annotations to copy to its objects."""
        disallowed: frozenset[str] = frozenset()
        if self.reader.is_enabled(Switch.GRAPH_FILTER_ANNOTATIONS):
            disallowed = configuration.load_disallowed_annotations(self.reader)
        return metadata.drop_disallowed(self.graph.annotations, disallowed)

    @property
    def autoscaler_class(self) -> str:
        """The autoscaler class in Standard mode. KServe has no triggers for a graph's KEDA."""
        name = self.graph.annotations.get(CLASS_ANNOTATION, "hpa")
        if name == "keda" and not self.reader.is_enabled(Switch.GRAPH_AUTOSCALING):
            return "none" if self.reader.is_enabled(Switch.FIXED_KEDA_CANARY_REPLICAS) else name
        return name

    def build_skeleton(
        self,
        api_version: str,
        kind: str,
        labels: Mapping[str, str],
        annotations: Mapping[str, str],
        name: str = "",
    ) -> dict[str, Any]:
        """Return apiVersion, kind and metadata for an owned object."""
        meta = self.graph.owner.build_child_metadata(
            name or self.graph.name, labels=labels, annotations=annotations
        )
        return {"apiVersion": api_version, "kind": kind, "metadata": meta}


def resolve_mode(graph: GraphView, reader: Reader) -> str:
    """Resolve the deployment mode, treating anything other than Standard as Knative."""
    return "Standard" if deployment_modes.resolve(graph, reader) == "Standard" else "Knative"
