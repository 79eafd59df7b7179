"""Build and draw small diagrams."""

from typing import Any

from ingressctl.api.kserve import inferencegraphs
from ingressctl.cli.output.diagrams import graphs
from ingressctl.cli.output.diagrams.model import Diagram


def build_diagram(**nodes: Any) -> Diagram:
    return drawn(g=nodes)


def drawn(**found: Any) -> Diagram:
    specs = {name: inferencegraphs.parse_spec({"nodes": nodes}) for name, nodes in found.items()}
    return graphs.draw("InferenceGraph a/g", "g", specs)


def node(kind: str, *steps: dict[str, Any]) -> dict[str, Any]:
    return {"routerType": kind, "steps": list(steps)}
