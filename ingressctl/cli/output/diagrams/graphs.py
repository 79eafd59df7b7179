"""Build a diagram of an InferenceGraph's nodes, steps and conditions."""

from collections.abc import Iterator, Mapping

from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.inferencegraphs import ROOT, Fallback, Node, Spec, Step
from ingressctl.cli.output.diagrams.model import Box, Diagram, Edge


def draw(title: str, name: str, graphs: Mapping[str, Spec]) -> Diagram:
    """Draw the named graph and its nested graphs, with unreachable nodes last."""
    builder = _DiagramBuilder(graphs)
    for node in (ROOT, *sorted(graphs[name].nodes)):
        builder.add_node(name, node)
    return Diagram(title, tuple(builder.boxes.values()), tuple(builder.edges))


class _DiagramBuilder:
    """Collects boxes and edges, visiting each node once so that cycles terminate."""

    def __init__(self, graphs: Mapping[str, Spec]) -> None:
        self._graphs = graphs
        self.boxes: dict[str, Box] = {}
        self.edges: list[Edge] = []

    def add_node(self, graph: str, name: str, label: str = "") -> str:
        """Add a node and everything reachable from it, and return its key."""
        key = f"{graph}/{name}"
        if key in self.boxes:
            return key
        node = self._graphs[graph].nodes.get(name)
        if node is None:
            self.boxes[key] = Box(key, f"{label or name}\nnot found", "missing")
            return key
        self.boxes[key] = Box(key, f"{label or name}\n{node.routerType}")
        for number, step in enumerate(node.steps or ()):
            self._add_step(graph, key, node, number, step)
        return key

    def _add_step(self, graph: str, key: str, node: Node, number: int, step: Step) -> None:
        step_key = f"{key} {number}"
        end = self._add_target(graph, step_key, step)
        self.edges.append(Edge(key, end, "\n".join(_format_edge_label(node, number, step))))
        if step.fallback is not None:
            other = self._add_target(graph, f"{step_key} fallback", step.fallback)
            self.edges.append(Edge(key, other, f"{number + 1} if it fails", dashed=True))

    def _add_target(self, graph: str, step_key: str, step: Step | Fallback) -> str:
        if step.nodeName:
            return self.add_node(graph, step.nodeName)
        if step.graphName in self._graphs:
            return self.add_node(step.graphName, ROOT, _describe_target(step))
        self.boxes[step_key] = Box(step_key, _describe_target(step), "leaf")
        return step_key


def _describe_target(step: Step | Fallback) -> str:
    if step.graphName:
        return f"InferenceGraph {step.graphName}"
    if step.serviceName:
        return f"InferenceService {step.serviceName}"
    return urls.redact(step.serviceUrl) or "nothing"


def _format_edge_label(node: Node, number: int, step: Step) -> Iterator[str]:
    """Yield a step's number and name, its condition or weight, and its options."""
    yield f"{number + 1} {step.name}".rstrip()
    if node.routerType == "Splitter":
        yield f"{_format_percent(node, step)} %"
    elif node.routerType == "Switch":
        yield f"if {step.condition}" if step.condition else "otherwise"
    elif node.routerType == "Sequence":
        if step.condition:
            yield f"if {step.condition}"
        if step.data == "$response" and number:
            yield "input: previous response"
    if step.timeout:
        yield f"timeout {step.timeout}"
    if step.retries is not None and step.retries.attempts > 0:
        yield f"up to {step.retries.attempts + 1} attempts"
    if step.dependency == "Hard" and node.routerType in ("Sequence", "Ensemble"):
        yield "must succeed"


def _format_percent(node: Node, step: Step) -> str:
    """Format a step's weight as a percentage of the total, as the router treats it."""
    total = sum(other.weight or 0 for other in node.steps or ())
    return f"{100 * (step.weight or 0) / total:.3g}" if total > 0 else "?"
