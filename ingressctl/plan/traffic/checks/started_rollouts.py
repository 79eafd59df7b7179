"""Report the rollouts that a change starts, because the predicted state shows only their start."""

from collections.abc import Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.simulate.engine import Simulation


def check(before: Snapshot, after: Simulation) -> Iterator[Finding]:
    """Yield a finding for each running service whose plan begins with another model or attempt."""
    for step in after.steps:
        state = step.outcome.rollout
        if state is None or before.get(step.ref) is None:
            continue
        plan, progress = state.plan, state.progress
        if progress.phase != "Progressing" or progress.shortcut:
            continue
        if progress.wait == Reason.CONFIGURATION:  # another finding says why it cannot start
            continue
        previous = rollouts.read_progress(after.start.get(step.ref) or {})
        if previous and previous.has_same_model(progress) and not _is_retried(previous, progress):
            continue
        steps = ", ".join(f"{item.weight}%" for item in plan.steps)
        if plan.max_surge and plan.max_surge.is_zero and plan.steps[0].weight < FULL_PERCENT:
            steps += " (or 100% if the service has only one pod)"
        condition = "if its answers agree, " if plan.compare else ""
        yield Finding.of(
            codes.ROLLOUT_STARTS,
            step.ref,
            condition=condition,
            steps=steps,
            unchecked="" if plan.gates else "; no gate checks live requests",
            name=step.ref.name,
            namespace=step.ref.namespace,
        )


def _is_retried(previous: Progress, progress: Progress) -> bool:
    """Return whether a rollout is a new attempt, or follows a rollback.

    A progress without a model matches only that of the same attempt.
    """
    has_new_attempt = bool(previous.model) and previous.attempt != progress.attempt
    return has_new_attempt or previous.phase == "RolledBack"
