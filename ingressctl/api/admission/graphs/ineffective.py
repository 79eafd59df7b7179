"""Warnings about InferenceGraph fields that have no effect."""

from collections.abc import Iterator

from ingressctl.api.admission.graphs import conditions, locations, structure
from ingressctl.api.admission.graphs.locations import StepLocation
from ingressctl.api.formats.go import durations
from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve.inferencegraphs import Spec, Step
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

_ROUTER_TYPES_BY_FIELD = {
    "weight": ("Splitter",),
    "condition": ("Switch", "Sequence"),
    "data": ("Sequence",),
    "mapPredictionsToInstances": ("Sequence",),
    "dependency": ("Sequence", "Ensemble"),
}
"""The router types in which each step field has an effect."""

_HTTP_CALL_FIELDS = ("appProtocol", "concurrency")
"""Fields that apply to HTTP calls, and so not to a step that targets a node."""


def find_warnings(spec: Spec, *, differs: Differs) -> Iterator[FieldError]:
    """Yield a warning for each part of the graph that has no effect."""
    if not differs(Switch.GRAPH_WARNINGS):
        return
    yield from structure.find_unreachable(spec)
    yield from _check_empty_header_lists(spec, "the graph", "spec")
    for location in locations.iter_steps(spec):
        yield from _check_ignored_fields(location)
        yield from _check_empty_header_lists(location.step, str(location), location.path)
        yield from _check_fallback_target(location)
        if differs(Switch.GRAPH_REQUEST_DEADLINE):
            yield from _check_step_timeout(location, spec.timeout)
        if location.step.condition and location.kind in _ROUTER_TYPES_BY_FIELD["condition"]:
            yield from conditions.find_misleading(location)


def _check_ignored_fields(location: StepLocation) -> Iterator[FieldError]:
    step = location.step
    for field, kinds in _ROUTER_TYPES_BY_FIELD.items():
        value = getattr(step, field)
        if value not in (None, "", False) and location.kind not in kinds:
            yield _warn_no_effect(
                location, field, f"in {spelling.add_article(location.kind)}", " or ".join(kinds)
            )
    if step.data == "$response" and location.kind == "Sequence" and location.index == 0:
        yield _warn_no_effect(location, "data", "on the first step of a Sequence", "later steps")
    if step.nodeName:
        for field in _HTTP_CALL_FIELDS:
            if getattr(step, field):
                yield _warn_no_effect(location, field, "on a step that is a node", "its own steps")


def _check_empty_header_lists(holder: Spec | Step, subject: str, path: str) -> Iterator[FieldError]:
    """Warn about empty header lists. The lists are additive, so an empty one blocks nothing."""
    for field in ("requestHeaders", "responseHeaders"):
        if getattr(holder, field) == []:
            yield FieldError(
                f"{field} of {subject} is empty: it neither forwards nor blocks any header",
                f"{path}.{field}",
                "remove it, or list header names such as X-Trace-.*",
                Switch.GRAPH_WARNINGS,
            )


def _check_fallback_target(location: StepLocation) -> Iterator[FieldError]:
    """Warn about a fallback to the step's own target, unless the step overrides the path."""
    step, fallback = location.step, location.step.fallback
    if fallback is None or step.path:
        return
    for field in locations.TARGET_FIELDS:
        if getattr(fallback, field) and getattr(fallback, field) == getattr(step, field):
            yield FieldError(
                f"the fallback of {location} has the same target as the step itself",
                f"{location.path}.fallback.{field}",
                "choose another target, or use retries: {attempts: 1} instead",
                Switch.GRAPH_WARNINGS,
            )
            return


def _check_step_timeout(location: StepLocation, limit: int | None) -> Iterator[FieldError]:
    """Warn about a step timeout that exceeds the graph's timeout."""
    value = durations.parse_seconds(location.step.timeout)
    if value is not None and limit is not None and 0 < limit < value:
        yield FieldError(
            f"timeout of {location} is {location.step.timeout}, longer than spec.timeout, "
            f"which ends every request after {limit}s",
            f"{location.path}.timeout",
            "shorten the step timeout, or raise spec.timeout",
            Switch.GRAPH_WARNINGS,
        )


def _warn_no_effect(
    location: StepLocation, field: str, context: str, applies_to: str
) -> FieldError:
    return FieldError(
        f"{field} of {location} has no effect {context}",
        f"{location.path}.{field}",
        f"remove it; it only applies to {applies_to}",
        Switch.GRAPH_WARNINGS,
    )
