"""A format-independent diagram of boxes and edges."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

from ingressctl.api.records import Record

Shape = Literal["node", "leaf", "missing"]
"""An inner node, a leaf, or a node that is referenced but does not exist."""


class Box(Record):
    """A diagram node with a unique `key` and one or more lines of `text`."""

    key: str
    text: str
    shape: Shape = "node"


class Edge(Record):
    """A directed edge between boxes. `dashed` marks a fallback."""

    start: str
    end: str
    text: str = ""
    dashed: bool = False


@dataclass(frozen=True, slots=True)
class Diagram:
    """Boxes in traversal order from the root, with unreachable boxes last."""

    title: str
    boxes: tuple[Box, ...]
    edges: tuple[Edge, ...]
    _below: Mapping[str, tuple[Edge, ...]] = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        outgoing: dict[str, tuple[Edge, ...]] = {}
        for edge in self.edges:
            outgoing[edge.start] = (*outgoing.get(edge.start, ()), edge)
        object.__setattr__(self, "_below", outgoing)

    def get_outgoing(self, key: str) -> tuple[Edge, ...]:
        """Return the edges that leave a box, in order."""
        return self._below.get(key, ())

    def find_roots(self) -> Iterator[Box]:
        """Yield the first box, boxes without incoming edges, and one box per isolated cycle."""
        targets = {edge.end for edge in self.edges}
        first, rest = self.boxes[:1], self.boxes[1:]
        reached: set[str] = set()
        for box in (*first, *(box for box in rest if box.key not in targets), *rest):
            if box.key not in reached:
                yield box
                self._mark_reachable(box.key, reached)

    def _mark_reachable(self, key: str, reached: set[str]) -> None:
        pending = [key]
        while pending:
            key = pending.pop()
            if key not in reached:
                reached.add(key)
                pending += [edge.end for edge in self.get_outgoing(key)]
