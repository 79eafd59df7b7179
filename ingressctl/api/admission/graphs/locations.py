"""Iteration over a graph's nodes and steps, with their locations for error messages."""

import re
from collections.abc import Iterator

from ingressctl.api.kserve.inferencegraphs import Fallback, Node, Spec, Step
from ingressctl.api.records import Record

TARGET_FIELDS = ("nodeName", "serviceName", "serviceUrl", "graphName")
"""The fields that specify the target of a step or fallback."""

_PLAIN = re.compile(r"[\w-]+")


class StepLocation(Record):
    """A step and its position in the graph. `kind` is the node's router type."""

    node: str
    kind: str
    index: int
    step: Step

    @property
    def path(self) -> str:
        """The field path, like ``spec.nodes.root.steps[0]``."""
        return f"{format_node_path(self.node)}.steps[{self.index}]"

    def __str__(self) -> str:
        name = f' ("{self.step.name}")' if self.step.name else ""
        return f'step {self.index}{name} of node "{self.node}"'


def format_node_path(name: str) -> str:
    """Return a node's field path, bracketing names that contain special characters."""
    return f"spec.nodes.{name}" if _PLAIN.fullmatch(name) else f"spec.nodes[{name}]"


def format_path(keys: tuple[str | int, ...]) -> str:
    """Return the field path of a step or fallback, given the keys that lead to it."""
    _, _, node, _, index, *rest = keys
    return ".".join((f"{format_node_path(str(node))}.steps[{index}]", *map(str, rest)))


def iter_nodes(spec: Spec) -> Iterator[tuple[str, Node]]:
    """Yield the nodes sorted by name."""
    yield from sorted(spec.nodes.items())


def iter_node_steps(name: str, node: Node) -> Iterator[StepLocation]:
    """Yield the steps of one node."""
    for index, step in enumerate(node.steps or ()):
        yield StepLocation(name, node.routerType, index, step)


def iter_steps(spec: Spec) -> Iterator[StepLocation]:
    """Yield every step of the graph."""
    for name, node in iter_nodes(spec):
        yield from iter_node_steps(name, node)


def iter_targets(spec: Spec) -> Iterator[tuple[str, Step | Fallback]]:
    """Yield every step and fallback with its field path."""
    for location in iter_steps(spec):
        yield location.path, location.step
        if location.step.fallback is not None:
            yield f"{location.path}.fallback", location.step.fallback
