"""Validation of node and step settings that would otherwise fail at request time."""

from collections.abc import Iterator

from ingressctl.api import dns
from ingressctl.api.admission.graphs import conditions, kserve, locations
from ingressctl.api.admission.graphs.locations import StepLocation
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.inferencegraphs import Node, Spec
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

DATA_VALUES = ("", "$request", "$response")


def validate(spec: Spec, *, differs: Differs) -> Iterator[FieldError]:
    """Validate each node and step in isolation."""
    for name, node in locations.iter_nodes(spec):
        if node.routerType == "Splitter" and differs(Switch.GRAPH_VALIDATE_WEIGHTS):
            yield from _validate_weight_range(name, node)
        if node.routerType == "Ensemble" and differs(Switch.GRAPH_UNIQUE_ENSEMBLE_KEYS):
            yield from _validate_ensemble_keys(name, node)
        if node.routerType == "Switch" and differs(Switch.GRAPH_SWITCH_DEFAULT):
            yield from _validate_single_default(name, node)
    for location in locations.iter_steps(spec):
        yield from _validate_step(location, differs)


def _validate_step(location: StepLocation, differs: Differs) -> Iterator[FieldError]:
    step = location.step
    if differs(Switch.GRAPH_VALIDATE_STEP_DATA) and step.data not in DATA_VALUES:
        yield FieldError(
            f"{location} has data {step.data!r}: it must be $request or $response",
            f"{location.path}.data",
            "use $response for the previous step's response, or $request for the request",
            Switch.GRAPH_VALIDATE_STEP_DATA,
        )
    if (
        differs(Switch.GRAPH_REJECT_FIRST_CONDITION)
        and location.kind == "Sequence"
        and location.index == 0
        and step.condition
    ):
        yield FieldError(
            f"{location} has a condition, but the first step of a Sequence has no previous "
            "response to test",
            f"{location.path}.condition",
            "remove it, or put a Switch before the Sequence",
            Switch.GRAPH_REJECT_FIRST_CONDITION,
        )
    if differs(Switch.GRAPH_SWITCH_DEFAULT) and step.condition:
        yield from conditions.validate(location)
    if differs(Switch.GRAPH_VALIDATE_URLS) and step.serviceUrl:
        yield from validate_url(step.serviceUrl, f"{location.path}.serviceUrl", str(location))
    if differs(Switch.GRAPH_VALIDATE_REFERENCES) and step.serviceName:
        yield from validate_service_name(
            step.serviceName, f"{location.path}.serviceName", str(location)
        )


def validate_url(text: str, path: str, subject: str) -> Iterator[FieldError]:
    """Require an http or https URL with a host."""
    problem = find_url_error(text)
    if problem:
        yield FieldError(
            f"{subject} cannot call {urls.redact(text)!r}: {problem}",
            path,
            "use a URL such as http://host:8080/path",
            Switch.GRAPH_VALIDATE_URLS,
        )


def find_url_error(text: str) -> str:
    """Return the reason the URL cannot be called, or "" if it is valid."""
    if any(character <= " " or character == "\x7f" for character in text):
        return "it contains spaces or control characters"
    try:
        urls.parse(text)
    except urls.InvalidUrlError as error:
        return str(error)
    return ""


def validate_service_name(name: str, path: str, subject: str) -> Iterator[FieldError]:
    """Require a serviceName that is a DNS label."""
    problem = dns.label_fault(name)
    if problem:
        yield FieldError(
            f"{subject} has the invalid serviceName {name!r}: {problem}",
            path,
            "use the name of an InferenceService in this namespace",
            Switch.GRAPH_VALIDATE_REFERENCES,
        )


def _validate_weight_range(name: str, node: Node) -> Iterator[FieldError]:
    for location in locations.iter_node_steps(name, node):
        if location.step.weight is not None and not 0 <= location.step.weight <= 100:
            yield FieldError(
                f"{location} has the weight {location.step.weight}: it must be between 0 and 100",
                f"{location.path}.weight",
                "use an integer from 0 to 100",
                Switch.GRAPH_VALIDATE_WEIGHTS,
            )


def validate_runnable(spec: Spec, *, differs: Differs) -> Iterator[FieldError]:
    """Require a root node and usable Splitter weights, without which the router cannot run."""
    if differs(Switch.ROUTER_REQUIRE_ROOT):
        yield from kserve.validate_root(spec, Switch.ROUTER_REQUIRE_ROOT)
    if not differs(Switch.ROUTER_RELATIVE_WEIGHTS):
        return
    for name, node in locations.iter_nodes(spec):
        if node.routerType == "Splitter" and node.steps:
            missing = tuple(
                kserve.validate_weights_present(name, node, Switch.ROUTER_RELATIVE_WEIGHTS)
            )
            yield from missing
            if not missing and not sum(max(step.weight or 0, 0) for step in node.steps):
                yield FieldError(
                    f'no step of Splitter "{name}" has a weight above 0',
                    f"{locations.format_node_path(name)}.steps",
                    "give at least one step a positive weight",
                    Switch.ROUTER_RELATIVE_WEIGHTS,
                )


def _validate_ensemble_keys(name: str, node: Node) -> Iterator[FieldError]:
    """Reject a step name that collides with an unnamed step's response key, its index."""
    taken = {str(index) for index, step in enumerate(node.steps or ()) if not step.name}
    for location in locations.iter_node_steps(name, node):
        if location.step.name in taken:
            yield FieldError(
                f"{location} has a name equal to the index of an unnamed step: one response would "
                "overwrite the other",
                f"{location.path}.name",
                "rename it, or name the other step too",
                Switch.GRAPH_UNIQUE_ENSEMBLE_KEYS,
            )


def _validate_single_default(name: str, node: Node) -> Iterator[FieldError]:
    """Allow at most one default step, which is one without a condition, in a Switch."""
    unconditional = [
        location
        for location in locations.iter_node_steps(name, node)
        if not location.step.condition
    ]
    for location in unconditional[1:]:
        yield FieldError(
            f"{location} has no condition, and neither has step {unconditional[0].index}: "
            "only one can be the default of a Switch",
            f"{location.path}.condition",
            "add a condition, or remove one of the two steps",
            Switch.GRAPH_SWITCH_DEFAULT,
        )
