"""Build a diagram of an object and its descendants."""

from ingressctl.cli.output.diagrams.model import Box, Diagram, Edge, Shape
from ingressctl.plan.describe import owner_chain


def draw(root: owner_chain.OwnerNode) -> Diagram:
    """Draw the ownership tree with each object's readiness."""
    boxes: dict[str, Box] = {}
    edges: list[Edge] = []
    _add_node(root, boxes, edges)
    return Diagram(str(root.ref), tuple(boxes.values()), tuple(edges))


def _add_node(node: owner_chain.OwnerNode, boxes: dict[str, Box], edges: list[Edge]) -> str:
    key = str(node.ref)
    if key in boxes:
        return key
    shape: Shape = "missing" if node.obj is None else "node" if node.children else "leaf"
    boxes[key] = Box(key, "\n".join(filter(None, (key, _format_readiness(node)))), shape)
    for child in node.children:
        edges.append(Edge(key, _add_node(child, boxes, edges)))
    return key


def _format_readiness(node: owner_chain.OwnerNode) -> str:
    labels = {"True": "ready", "False": "not ready", "Unknown": "readiness unknown"}
    return labels.get(node.state.status, "")
