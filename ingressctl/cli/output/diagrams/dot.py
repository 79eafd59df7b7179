"""Render a diagram in Graphviz's DOT language."""

from collections.abc import Iterator

from ingressctl.cli.output.diagrams.model import Diagram

_SHAPES = {
    "node": "shape=box, style=rounded",
    "leaf": "shape=box",
    "missing": "shape=box, style=dashed",
}


def render(diagram: Diagram) -> Iterator[str]:
    """Yield the lines of a digraph."""
    yield f"digraph {_quote(diagram.title)} {{"
    yield "  rankdir=LR;"
    yield '  node [fontname="sans-serif"];'
    yield '  edge [fontname="sans-serif", fontsize=10];'
    for box in diagram.boxes:
        yield f"  {_quote(box.key)} [label={_quote(box.text)}, {_SHAPES[box.shape]}];"
    for edge in diagram.edges:
        style = ", style=dashed" if edge.dashed else ""
        ends = f"{_quote(edge.start)} -> {_quote(edge.end)}"
        yield f"  {ends} [label={_quote(edge.text)}{style}];"
    yield "}"


def _quote(text: str) -> str:
    """Quote a DOT identifier, escaping quotes, backslashes and newlines."""
    inner = text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
    return f'"{inner}"'
