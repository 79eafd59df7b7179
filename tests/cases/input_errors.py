"""Collect the admission and reconcile errors of a field case's input."""

from ingressctl.api.refs import Raw
from ingressctl.core import findings as table
from ingressctl.plan.checks import runner
from ingressctl.reconcile.admission import admission_review
from tests.cases import field_state
from tests.cases.field_state import State


def list_rejections(obj: Raw, state: State) -> tuple[str, ...]:
    """Return the messages with which admission rejects the object, if any."""
    return tuple(
        table.format_message(finding)
        for finding in admission_review.find_rejections(
            obj, snapshot=state.before, settings=state.settings
        )
    )


def collect_errors(state: State) -> dict[str, list[str]]:
    """Return error messages by object.

    If the input has graphs, only they are under test; its services are their step targets. An input
    with no subject is reported under the key "input".
    """
    found = runner.collect_findings(state.cascade, base=state.before, settings=state.settings)
    subjects = state.list_subjects(field_state.GRAPH, field_state.ISVC)
    texts: dict[str, list[str]] = {str(ref): [] for ref in subjects or ["input"]}
    for finding in found:
        if table.get_level(finding) != "error":
            continue
        about = [ref for ref in finding.refs if ref in subjects]
        for ref in about or texts:
            texts[str(ref)].append(table.format_message(finding))
    for step in state.cascade.steps:
        if step.ref in subjects:
            texts[str(step.ref)] += [error.message for error in step.errors]
    return texts
