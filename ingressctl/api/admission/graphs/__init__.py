"""InferenceGraph validation, shared by the webhook, `check` and the router.

`validate_for_router` needs only the spec. `validate_object` serves the webhook and adds KServe's
checks, workload settings and cycles across graphs. `warnings` reports fields that have no effect.
"""

from collections.abc import Iterable, Iterator, Mapping

from ingressctl.api.admission.graphs import (
    cross_graph,
    extensions,
    ineffective,
    kserve,
    resolution,
    steps,
    structure,
    workload,
)
from ingressctl.api.kserve.config import mode_resolution
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

__all__ = ["validate_for_router", "validate_object", "warnings"]

warnings = ineffective.find_warnings


def validate_for_router(spec: Spec, *, differs: Differs) -> tuple[FieldError, ...]:
    """Return the errors that prevent the router from starting with this graph."""
    unresolved = resolution.validate(spec) if differs(Switch.GRAPH_VALIDATE_URLS) else ()
    return (
        *steps.validate_runnable(spec, differs=differs),
        *_validate_spec(spec, differs),
        *unresolved,
    )


def _validate_spec(spec: Spec, differs: Differs) -> Iterator[FieldError]:
    yield from structure.validate(spec, differs=differs)
    yield from steps.validate(spec, differs=differs)
    yield from extensions.validate(spec)


def validate_object(
    new: Raw,
    spec: Spec,
    *,
    config: Mapping[str, str],
    differs: Differs,
    peers: Iterable[Raw],
) -> Iterator[FieldError]:
    """Yield the reasons to reject an InferenceGraph. `peers` holds the existing graphs."""
    metadata = new.get("metadata") or {}
    name, annotations = str(metadata.get("name", "")), metadata.get("annotations") or {}
    mode = mode_resolution.resolve(new, config.get)
    yield from kserve.validate(name, spec, differs=differs)
    yield from _validate_spec(spec, differs)
    yield from workload.validate(name, spec, annotations, mode, differs=differs)
    if differs(Switch.GRAPH_REJECT_CYCLES):
        yield from cross_graph.find_cycles(new, peers)
