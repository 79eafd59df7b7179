"""Re-run admission validation for graphs that were stored without the webhook.

Cycles across graphs are detected by following graphName references.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api import admission
from ingressctl.api.admission import Refusal
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.world import Reads
from ingressctl.sources.kserve.common import public_access
from ingressctl.sources.kserve.inferencegraph.router_status import ConditionState
from ingressctl.sources.kserve.inferencegraph.view import GraphView


def validate(graph: GraphView, mode: str, reads: Reads) -> tuple[Refusal, ...]:
    """Return the validation errors of the graph in the given deployment mode."""
    pinned = {**graph.raw, "status": {**graph.status, "deploymentMode": mode}}
    errors = admission.validate(
        pinned,
        operation="create",
        config={},
        differs=reads.differs,
        peers=tuple(_iter_reachable_graphs(graph, reads)),
    )
    return (*errors, *public_access.find_errors(graph.annotations))


def build_valid_condition(errors: tuple[Refusal, ...]) -> ConditionState:
    """Return the GraphValid condition, with the first error as its message."""
    if not errors:
        return ConditionState("True")
    first = errors[0]
    more = f" ({len(errors) - 1} more)" if len(errors) > 1 else ""
    return ConditionState("False", "InvalidGraph", f"{first.path}: {first.message}{more}")


def _iter_reachable_graphs(graph: GraphView, reads: Reads) -> Iterator[Raw]:
    """Yield the graphs that are transitively referenced by graphName."""
    seen = {graph.name}
    waiting = list(_iter_graph_names(graph.raw))
    while waiting:
        name = waiting.pop()
        if name in seen:
            continue
        seen.add(name)
        other = reads.get(Ref(*inferencegraphs.KIND, graph.namespace, name))
        if other is not None:
            yield other
            waiting += _iter_graph_names(other)


def _iter_graph_names(obj: Raw) -> Iterator[str]:
    spec = inferencegraphs.parse_lenient(obj)
    if spec is not None:
        names = (target.graphName for target in inferencegraphs.iter_targets(spec))
        yield from filter(None, names)
