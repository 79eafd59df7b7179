"""The five checks of KServe's InferenceGraph webhook, in KServe's order.

Admission applies them in every compatibility mode. The router is more lenient: it normalizes
weights that do not sum to 100, and a resolved step has both a name and a URL.
"""

import re
from collections import Counter
from collections.abc import Iterator

from ingressctl.api.admission.graphs import locations
from ingressctl.api.admission.graphs.locations import StepLocation
from ingressctl.api.kserve.inferencegraphs import ROOT, Node, Spec
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

_NAME = re.compile(r"[a-z]([-a-z0-9]*[a-z0-9])?")


def validate(name: str, spec: Spec, *, differs: Differs) -> Iterator[FieldError]:
    """Yield every error that KServe's webhook would report."""
    yield from _validate_name(name)
    yield from validate_root(spec)
    for node_name, node in locations.iter_nodes(spec):
        yield from _validate_step_names(node_name, node)
    for location in locations.iter_steps(spec):
        yield from _validate_target(location)
    for node_name, node in locations.iter_nodes(spec):
        if node.routerType == "Splitter":
            yield from validate_weights_present(node_name, node)
            yield from _validate_weight_total(node_name, node, differs)


def _validate_name(name: str) -> Iterator[FieldError]:
    if not _NAME.fullmatch(name):
        yield FieldError(
            f'the InferenceGraph "{name}" is invalid: its name must consist of lower case '
            "alphanumeric characters or '-', begin with a letter and not end with '-' "
            f"({_NAME.pattern})",
            "metadata.name",
            "rename the graph",
        )


def validate_root(spec: Spec, difference: str = "") -> Iterator[FieldError]:
    """Require a node named `root`."""
    if ROOT not in spec.nodes:
        yield FieldError(
            f"root node not found: the graph needs an entry node named {ROOT}",
            "spec.nodes",
            f"name the entry node {ROOT}",
            difference,
        )


def _validate_step_names(name: str, node: Node) -> Iterator[FieldError]:
    seen = Counter(step.name for step in node.steps or () if step.name)
    for step, count in seen.items():
        if count > 1:
            yield FieldError(
                f'node "{name}" contains more than one step with name "{step}"',
                f"{locations.format_node_path(name)}.steps",
                "give each step of a node its own name",
            )


def _validate_target(location: StepLocation) -> Iterator[FieldError]:
    set_fields = [field for field in locations.TARGET_FIELDS if getattr(location.step, field)]
    if not set_fields:
        yield FieldError(
            f"{location} does not specify an inference target",
            location.path,
            "set one of nodeName, serviceName, serviceUrl and graphName",
        )
    if len(set_fields) > 1:
        yield FieldError(
            f"{location} specifies more than one of nodeName, serviceName, serviceUrl and "
            f"graphName: {', '.join(set_fields)}",
            location.path,
            "keep only one of them",
        )


def validate_weights_present(name: str, node: Node, difference: str = "") -> Iterator[FieldError]:
    """Require a weight on every step of a Splitter."""
    for location in locations.iter_node_steps(name, node):
        if location.step.weight is None:
            yield FieldError(
                f"{location} is missing the 'Weight' that every Splitter step needs",
                f"{location.path}.weight",
                "set weight to the step's percentage of the traffic",
                difference,
            )


def _validate_weight_total(name: str, node: Node, differs: Differs) -> Iterator[FieldError]:
    if not node.steps and differs(Switch.GRAPH_REQUIRE_STEPS):
        return  # already reported as a node without steps
    total = sum(step.weight or 0 for step in node.steps or ())
    if total != 100:
        yield FieldError(
            f'Splitter "{name}": the sum of traffic weights for all routing targets should be 100, '
            f"got {total}",
            f"{locations.format_node_path(name)}.steps",
            "change the weights so that they sum to 100",
        )
