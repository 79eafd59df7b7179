"""Re-run admission validation for graphs that were stored without the webhook.

Cycles across graphs are detected by following graphName references.
"""

from ingressctl.api import admission
from ingressctl.api.admission import FieldError, size
from ingressctl.api.admission.graphs import cross_graph
from ingressctl.api.kserve import modes
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import annotation_errors
from ingressctl.core.status.conditions import ConditionState
from ingressctl.sources.kserve.inferencegraph.view import GraphView


def validate(graph: GraphView, mode: str, reader: Reader) -> tuple[FieldError, ...]:
    """Return the validation errors of the graph in the given deployment mode."""
    if exceeded := size.find_errors(graph.raw):
        return exceeded
    pinned = {**graph.raw, "status": {**graph.status, modes.STATUS_FIELD: mode}}
    errors = admission.validate(
        pinned,
        operation="create",
        config={},
        differs=reader.is_enabled,
        peers=tuple(cross_graph.iter_peers(graph.raw, reader.get)),
    )
    return (*errors, *annotation_errors.find(graph.raw, reader))


def build_valid_condition(errors: tuple[FieldError, ...]) -> ConditionState:
    """Return the GraphValid condition, with the first error as its message."""
    if not errors:
        return ConditionState("True")
    first = errors[0]
    more = f" ({len(errors) - 1} more)" if len(errors) > 1 else ""
    return ConditionState("False", "InvalidGraph", f"{first.path}: {first.message}{more}")
