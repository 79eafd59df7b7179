"""Resolve each step's serviceName or graphName to a URL on every reconcile.

The lookups are recorded, so the graph is reconciled again whenever a target changes.
"""

from ingressctl.api.admission.graphs import locations, steps
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.kserve.inferencegraphs import Fallback, Node, Spec, Step
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core import naming, waits
from ingressctl.core.missing_objects import presence
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import configuration, service_urls
from ingressctl.sources.kserve.common.service_urls import TargetError

_UNREADY = ("ServiceNotReady", "GraphNotReady")


class UnresolvedTarget(Value, frozen=True):
    """A target that cannot be resolved. `path` is the field that refers to it."""

    path: str
    reason: str
    message: str
    waits: bool
    is_starting: bool = False
    """Whether the target is healthy, and only has no address yet."""


class ResolvedGraph(Value, frozen=True):
    """The spec with step URLs filled in, and the targets that could not be resolved."""

    spec: Spec
    problems: tuple[UnresolvedTarget, ...] = ()


def resolve(graph: Ref, spec: Spec, reader: Reader) -> ResolvedGraph:
    """Resolve all steps and fallbacks, leaving an explicit serviceUrl unchanged."""
    resolver = _Resolver(graph, reader)
    nodes = {name: resolver.resolve_node(name, node) for name, node in sorted(spec.nodes.items())}
    return ResolvedGraph(replace(spec, nodes=nodes), tuple(resolver.problems))


class _Resolver:
    """Resolves the targets of one graph, and collects the problems."""

    def __init__(self, graph: Ref, reader: Reader) -> None:
        self._graph, self._namespace, self._reader = graph, graph.namespace, reader
        self.problems: list[UnresolvedTarget] = []

    def resolve_node(self, name: str, node: Node) -> Node:
        if not node.steps:
            return node

        steps = []
        for location in locations.iter_node_steps(name, node):
            step = self._resolve_target(location.step, location.step.path, location.path)
            if step.fallback is not None:
                fallback = self._resolve_target(step.fallback, "", f"{location.path}.fallback")
                step = replace(step, fallback=fallback)
            steps.append(step if not step.serviceUrl else replace(step, path=""))
        return replace(node, steps=steps)

    def _resolve_target[Target: (Step, Fallback)](
        self, target: Target, path: str, field_path: str
    ) -> Target:
        """Return the step or fallback with its URL, or unchanged after recording a problem."""
        name, reader = target.serviceName or target.graphName, self._reader
        if target.serviceUrl or not name:
            return target

        field = f"{field_path}.{'serviceName' if target.serviceName else 'graphName'}"
        resolve_url = service_urls.resolve_url if target.serviceName else _resolve_graph_url
        try:
            url = self._assume_url(target, path) or resolve_url(self._namespace, name, path, reader)
        except TargetError as error:
            is_starting = error.reason in _UNREADY and self._is_starting(target)
            problem = UnresolvedTarget(field, error.reason, str(error), error.waits, is_starting)
            self.problems.append(problem)
            return target

        if reader.is_enabled(Switch.GRAPH_VALIDATE_URLS) and (cause := steps.find_url_error(url)):
            text = f"{url} cannot be called: {cause}"
            self.problems.append(UnresolvedTarget(field, "AddressUnusable", text, waits=True))
            return target
        return replace(target, serviceUrl=url)

    def _assume_url(self, target: Step | Fallback, path: str) -> str:
        """Return the usual URL of a target that an exported graph found, but the input lacks."""
        reader, name = self._reader, target.serviceName or target.graphName
        kind = inferenceservices.KIND if target.serviceName else inferencegraphs.KIND
        if not presence.has_proof(self._graph, (kind,), reader):
            return ""
        is_found = get_text(reader.get(self._graph), "status", "url")
        is_known = target.serviceName and presence.is_complete(kind, self._namespace, reader)
        if not is_found or is_known or reader.exists(Ref(*kind, self._namespace, name)):
            return ""
        host = naming.internal_host(name, self._namespace, reader.settings.cluster_domain)
        usual = inferenceservices.format_inference_paths(name)["v1"] if target.serviceName else "/"
        return f"http://{host}{path or usual}"

    def _is_starting(self, target: Step | Fallback) -> bool:
        kind = inferenceservices.KIND if target.serviceName else inferencegraphs.KIND
        obj = self._reader.get(Ref(*kind, self._namespace, target.serviceName or target.graphName))
        return obj is not None and waits.is_target_starting(obj, self._reader)


def _resolve_graph_url(namespace: str, name: str, path: str, reader: Reader) -> str:
    """Return the URL of another graph, whose Service has the graph's name in both modes."""
    graph = reader.get(Ref(*inferencegraphs.KIND, namespace, name))
    if graph is None:
        text = f'inferencegraphs.serving.kserve.io "{name}" not found in namespace {namespace}'
        raise TargetError("GraphNotFound", text, waits=True)
    status = graph.get("status") or {}
    address = (status.get("address") or {}).get("url")
    if not address and not status.get("url"):
        raise TargetError("GraphNotReady", f"graph {name} is not ready", waits=True)
    if not address:
        host = naming.internal_host(name, namespace, reader.settings.cluster_domain)
        port = ":8080" if configuration.is_headless(reader) else ""
        address = f"http://{host}{port}"
    return f"{str(address).rstrip('/')}{path or '/'}"
