"""Record a rollback or a pending comparison where deployers look, and leave the service Ready."""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.kserve import rollouts
from ingressctl.core.status import conditions

CONDITION = "Stalled"
ANNOTATION = "ingressctl.dev/stalled"
"""Has the condition's message where KServe writes the conditions."""
COMPARING_ANNOTATION = "ingressctl.dev/reconciling"
"""Stands in for the condition Reconciling there. Argo CD's scripts cannot parse the progress."""
ANNOTATIONS = (ANNOTATION, COMPARING_ANNOTATION)
COMPARING = "the canary has not passed its comparison yet"


def describe(status: Mapping[str, Any]) -> str:
    """Return why the model in the spec loses its traffic, or "" unless it was rolled back."""
    progress = rollouts.read_progress({"status": status})
    if progress is None or progress.phase != "RolledBack":
        return ""
    if conditions.get_status(status, "Stopped") == "True":
        return ""
    verb = "is being" if progress.stage == "RollingBack" else "was"
    return f"the new model of {progress.canary} {verb} rolled back: {progress.summary}"


def is_comparing(status: Mapping[str, Any]) -> bool:
    """Return whether a rollout is waiting for the verdict of its comparison.

    Deployers wait for this verdict, but not for the steps, which can outlast their timeout.
    """
    progress = rollouts.read_progress({"status": status})
    return progress is not None and progress.phase == "Progressing" and progress.needs_comparison


def build_annotations(status: Mapping[str, Any]) -> dict[str, str]:
    """Return the status annotations that report a rollout beside KServe to Flux and Argo CD."""
    if message := describe(status):
        return {ANNOTATION: message}
    return {COMPARING_ANNOTATION: COMPARING} if is_comparing(status) else {}


def with_condition(status: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the status with the condition set or removed."""
    if message := describe(status):
        return conditions.set_informational(
            status, CONDITION, "True", reason="RolledBack", message=message
        )
    has_condition = conditions.get_status(status, CONDITION)
    return conditions.omit_conditions(status, (CONDITION,)) if has_condition else status
