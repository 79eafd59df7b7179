"""Check that every target has been resolved before the router starts.

The controller adds a URL next to each service or graph name. The router has no cluster access, so a
step with only a name would fail on every request.
"""

from collections.abc import Iterator

from ingressctl.api.admission.graphs import locations
from ingressctl.api.kserve.inferencegraphs import Fallback, Spec, Step
from ingressctl.api.refusals import FieldError
from ingressctl.api.switches import Switch

KINDS = {"serviceName": "an InferenceService", "graphName": "an InferenceGraph"}


def validate(spec: Spec) -> Iterator[FieldError]:
    """Reject every step and fallback that the router could not call."""
    for location in locations.iter_steps(spec):
        yield from _validate_target(location.step, location.path, str(location))
        if location.step.fallback is not None:
            yield from _validate_resolved(
                location.step.fallback, f"{location.path}.fallback", f"fallback of {location}"
            )


def _validate_target(step: Step, path: str, subject: str) -> Iterator[FieldError]:
    if step.nodeName or step.serviceUrl or step.serviceName or step.graphName:
        yield from _validate_resolved(step, path, subject)
        return
    yield FieldError(
        f"{subject} has no target",
        path,
        "set serviceUrl, such as http://host:8080/path, or a nodeName",
        Switch.GRAPH_VALIDATE_URLS,
    )


def _validate_resolved(target: Step | Fallback, path: str, subject: str) -> Iterator[FieldError]:
    if target.nodeName or target.serviceUrl:
        return
    for field, kind in KINDS.items():
        name = getattr(target, field)
        if name:
            yield FieldError(
                f"{subject} refers to {kind}, which only the controller can resolve: {name!r}",
                f"{path}.{field}",
                "set serviceUrl, such as http://host:8080/path",
                Switch.GRAPH_VALIDATE_URLS,
            )
            return
