"""Render a diagram as an indented text tree."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ingressctl.cli.output.diagrams.model import Diagram, Edge


class Guides(NamedTuple):
    """The prefixes that draw the branches of a tree."""

    fork: str
    last: str
    past: str
    below: str


UNICODE = Guides("├─ ", "└─ ", "│  ", "   ")
ASCII = Guides("|- ", "`- ", "|  ", "   ")
"""Guides for terminals without UTF-8."""


def render(diagram: Diagram, guides: Guides = UNICODE) -> Iterator[str]:
    """Yield the lines of the tree. A repeated box is listed without its children."""
    seen: set[str] = set()
    texts = {box.key: box.text.replace("\n", " · ") for box in diagram.boxes}
    if guides is ASCII:
        texts = {key: text.replace(" · ", ", ") for key, text in texts.items()}

    def render_edges(edges: Sequence[Edge], indent: str) -> Iterator[str]:
        for edge in edges:
            is_last = edge is edges[-1]
            head, rest = (guides.last, guides.below) if is_last else (guides.fork, guides.past)
            outgoing = diagram.get_outgoing(edge.end)
            is_repeat = edge.end in seen and bool(outgoing)
            suffix = " (see above)" if is_repeat else ""
            yield f"{indent}{head}{_format_edge_label(edge)}{texts[edge.end]}{suffix}"
            if not is_repeat:
                seen.add(edge.end)
                yield from render_edges(outgoing, indent + rest)

    roots = tuple(diagram.find_roots())
    if len(roots) == 1 and roots[0].text.partition("\n")[0] == diagram.title:
        seen.add(roots[0].key)
        yield texts[roots[0].key]
        yield from render_edges(diagram.get_outgoing(roots[0].key), "")
    else:
        yield diagram.title
        yield from render_edges([Edge(diagram.title, box.key) for box in roots], "")


def _format_edge_label(edge: Edge) -> str:
    text = edge.text.replace("\n", ", ")
    return f"{text} -> " if text else ""
