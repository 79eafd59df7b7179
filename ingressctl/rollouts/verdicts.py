"""Decide from a service's history which state the rollout of the manifest's model is in.

Each reconcile starts here. The first row that applies gives the state:

| The model                                    | State                          | Weight         |
|----------------------------------------------|--------------------------------|----------------|
| has no stable revision beside it (Knative)   | Succeeded, or Unchecked        | 100            |
| is that of the stored progress and attempt   | As stored, fitted to the plan  | As stored      |
| changed along with the predictor (Standard)  | Unchecked                      | 100            |
| was rolled back in this attempt              | RolledBack                     | 0              |
| is already the stable revision (Knative)     | Succeeded                      | 100            |
| was accepted before                          | Progressing, in a single step  | The final one  |
| is new                                       | Progressing, at the first step | The first one  |

Unchecked is a Succeeded rollout that accepts no model, because nothing could hold the model back.
In Standard mode, the row of an accepted model comes directly after that of the stored progress.
The last two states begin *held* at 0 if pods of an unaccepted model could get their weight.
The last one also does if the plan has gates, which must first show that they can see.

This module never advances a rollout. `step_machine` does, by time, comparisons
and gates: from held to the first step, from step to step, and from there to Succeeded or
RolledBack. The record then has the model as accepted or rejected. Only an edit leaves those
two states: another model, another `attempt`, a `skip`, or a further step in the plan. For a
model that never started, any edit of its spec does. A runtime's edit makes another model, but
ends a rejection only if the runtime was what had changed last. With `maxSurge: 0`, an edit that
keeps an accepted model has that single step too, because only a rollout frees a pod for it.
"""

from ingressctl.api.kserve import model_records, rollouts
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.rollout_plans import Plan, Step
from ingressctl.api.kserve.rollouts import NO_ROLLOUT, Progress
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.values import Value

_STABLE_LOST = "the stable revision was lost"


class History(Value, frozen=True):
    """The latest rollout, and the record that includes its result."""

    progress: Progress | None
    record: ModelRecord
    stable: str = ""
    """In Standard mode, the model of `spec.predictor`, which no rollout can hold back."""

    @property
    def is_stable_unchecked(self) -> bool:
        """Whether the stable model serves although the plan has not accepted it."""
        return bool(self.stable) and self.stable not in self.record.accepted


class Candidate(Value, frozen=True):
    """The model that the manifest asks for, and the plan that applies to it."""

    plan: Plan
    canary: str
    model: str
    revision: str = ""
    own_spec: str = ""
    """These four are as in `Progress`."""
    spec: str = ""
    """A hash of the canary's whole spec, with its resources and its scheduling."""
    runtime: str = ""
    is_standard: bool = False
    is_live: bool = True
    assumes_ready: bool = False
    """A preview is not live, and may assume that new pods are ready."""


def decide_canary(candidate: Candidate, history: History) -> Progress:
    """Return the progress of a canary in Standard mode."""
    first, stored = _build_first_step(candidate, history), history.progress
    if continued := _continue(candidate, first, stored):
        return continued
    # A canary with the stable model tests something else, such as its resources.
    if first.model in history.record.accepted and first.model != history.stable:
        return _skip_steps(candidate, first, stored)
    is_spec_complete = stored and stored.is_complete and stored.revision == first.revision
    if is_spec_complete and history.is_stable_unchecked:
        # A restart would only move all traffic to an older model, which has the same change.
        message = "the canary has changed together with the predictor, as after a runtime's edit"
        return _leave_unchecked(first, message)
    return _recall_rejection(first, history) or _start(candidate, first, stored)


def decide_revision(
    candidate: Candidate,
    history: History,
    *,
    has_stable: bool,
    is_stable: bool,
    was_stable: bool,
    needs_pod: bool = False,
) -> Progress:
    """Return the progress of a Knative component whose Service ingressctl writes.

    With `needs_pod`, an edit awaits the pod that `maxSurge: 0` frees, even if it keeps the model.
    """
    first, stored = _build_first_step(candidate, history), history.progress
    is_accepted = first.model in history.record.accepted
    if not has_stable:
        return _serve_alone(first, stored, is_accepted=is_accepted)
    if is_accepted and stored and _predates_acceptance(stored):
        continued = None
    else:
        continued = _continue(candidate, first, stored)
    rejected = _recall_rejection(first, history)
    if rejected and is_stable and (stored is None or stored.is_idle):
        return _leave_unchecked(first, "a rejected model was promoted while the plan was removed")
    is_edited = needs_pod and is_accepted and not is_stable
    if continued and continued.is_complete and is_edited:
        return _skip_steps(candidate, first, stored)
    if known := continued or rejected:
        return known
    if is_stable:
        return _complete(first, NO_ROLLOUT)  # a percentage below 100 would be a rollback
    if is_accepted or was_stable:
        return _skip_steps(candidate, first, stored)
    return _start(candidate, first, stored)


def decide_observed(
    candidate: Candidate, history: History, *, has_stable: bool, is_stable: bool
) -> Progress:
    """Return the progress for the model of a Revision that KServe has created.

    This is the counterpart of `decide_revision`. Until there is one, the model is "". Every rollout
    begins held, and only a promotion ends one.
    """
    first, stored = _build_first_step(candidate, history), history.progress
    model, held = candidate.model, rollouts.hold(first)
    if not has_stable:
        return _complete(replace(first, model=""), NO_ROLLOUT)
    if not model:
        if stored is None or stored.is_complete or stored.revision != first.revision:
            return _recall_rejection(first, history) or held
        return _continue(candidate, first, stored) or held
    is_accepted = model in history.record.accepted
    if is_stable and not is_accepted:
        return _leave_unchecked(first, "the stable revision was lost, or its Route was not pinned")
    if is_stable:
        if stored and stored.is_complete and stored.model == model:
            is_bypassed = stored.shortcut == "Unchecked"
            return (
                _complete(first, NO_ROLLOUT)
                if is_bypassed
                else replace(stored, own_spec=first.own_spec)
            )
        return _complete(first, NO_ROLLOUT)
    if is_accepted:
        return _skip_steps(candidate, first, None)
    # A rollout that was aborted before its Revision existed has no model yet.
    is_running = (
        stored and (stored.model or stored.phase == "RolledBack") and not stored.is_complete
    )
    continued = _continue(candidate, first, stored) if is_running else None
    return continued or _recall_rejection(first, history) or held


def replace_lost_stable(progress: Progress, *, is_lost: bool, can_serve: bool) -> Progress:
    """Let a model serve unchecked once it can, if it was not rejected and no other one is left."""
    if is_lost and can_serve and progress.is_open and not progress.is_accepted:
        unchecked = _leave_unchecked(rollouts.reset_clocks(progress), _STABLE_LOST)
        return replace(unchecked, held=False, comparison=None, next_stable="")
    return progress


def select_plan(plan: Plan, progress: Progress, *, is_standard: bool) -> Plan:
    """Return the plan to follow. With a shortcut, it has one step and nothing that can fail."""
    if not progress.shortcut:
        return plan
    return Plan((Step(plan.steps[-1].weight if is_standard else FULL_PERCENT),))


def _build_first_step(candidate: Candidate, history: History) -> Progress:
    plan = candidate.plan
    first = rollouts.start_step(plan, 1, candidate.canary, candidate.revision)
    first = replace(first, model=candidate.model, attempt=plan.attempt, own_spec=candidate.own_spec)
    return replace(first, changed_runtime=_name_runtime(candidate.runtime, first, history))


def _name_runtime(runtime: str, first: Progress, history: History) -> str:
    """Return what changed the model although its spec is accepted or under test, or "".

    That is its runtime, the image behind a tag, or KServe's configuration.
    """
    stored, record = history.progress, history.record
    if first.model in record.accepted:
        return ""
    if first.own_spec == record.accepted_spec:
        earlier = record.accepted
    elif stored and _is_interrupted(stored, first):
        earlier = (stored.model,)
    else:
        return ""
    specs = (rollouts.split_digest(model)[0] for model in earlier if model)
    if rollouts.split_digest(first.model)[0] in specs:
        return "the image behind its tag"
    return runtime or "KServe's configuration"


def _is_interrupted(stored: Progress, first: Progress) -> bool:
    """Return whether another model replaces a running canary, with no edit of the spec."""
    if not (stored.is_open and stored.own_spec == first.own_spec):
        return False
    if stored.changed_runtime and not stored.model:  # KServe had yet to create the Revision
        return True
    return bool(stored.started) and not stored.has_same_model(first)


def _continue(candidate: Candidate, first: Progress, stored: Progress | None) -> Progress | None:
    """Return the stored progress if it applies to this model and attempt, otherwise None."""
    if stored is None or not stored.has_same_model(first):
        return None
    if stored.model and _is_retry(stored, first.attempt):
        return None
    if stored.unstarted_spec not in ("", candidate.spec):
        return None  # the edit may have corrected what kept the pods from starting
    model = first.model or stored.model
    current = replace(
        stored, revision=first.revision, model=model, attempt=first.attempt, own_spec=first.own_spec
    )
    return follow_plan(current, candidate)


def _is_retry(stored: Progress, attempt: int) -> bool:
    if stored.is_complete or stored.shortcut:
        return False
    return attempt > stored.attempt if stored.phase == "Succeeded" else attempt != stored.attempt


def _predates_acceptance(progress: Progress) -> bool:
    """Return whether the progress predates the acceptance of its model by `skip`."""
    return progress.shortcut == "Unchecked" or not (progress.shortcut or progress.is_complete)


def _serve_alone(first: Progress, stored: Progress | None, *, is_accepted: bool) -> Progress:
    """Give the model all traffic, because there is no stable revision.

    Only a service's first model becomes accepted in this way.
    """
    if is_accepted or stored is None or (stored.is_complete and stored.shortcut != "Unchecked"):
        return _complete(first, NO_ROLLOUT)
    return _leave_unchecked(first, _STABLE_LOST)


def _start(candidate: Candidate, first: Progress, stored: Progress | None) -> Progress:
    if stored and (stored.phase == "RolledBack" or stored.held) and not candidate.assumes_ready:
        return rollouts.hold(first)
    return rollouts.hold(first) if candidate.plan.gates and candidate.is_live else first


def _skip_steps(candidate: Candidate, first: Progress, stored: Progress | None) -> Progress:
    """Give an accepted model its final weight, once no pod of an unaccepted one would get it."""
    accepted = replace(first, shortcut="Accepted")
    plan = select_plan(candidate.plan, accepted, is_standard=candidate.is_standard)
    progress = rollouts.move_to_step(plan, 1, accepted)
    is_safe = stored is None or stored.is_complete or stored.has_same_model(first)
    if is_safe or not candidate.is_live:  # a preview shows the end of the wait
        return progress
    return rollouts.hold(progress)


def _recall_rejection(first: Progress, history: History) -> Progress | None:
    """Return a rolled-back progress if the model was rejected before, or None.

    A rollout that was aborted before its Revision existed is only in the stored progress.
    """
    last = model_records.build_rejection(history.progress) if history.progress else None
    rejection = history.record.find_rejection(first)
    if last and not last.model and last.covers(first):
        rejection = last
    if rejection is None or first.model in history.record.accepted:
        return None
    message = model_records.RECALLED + rejection.reason
    return replace(first, phase="RolledBack", weight=0, message=message)


def _complete(first: Progress, message: str) -> Progress:
    complete = replace(first, phase="Succeeded", step=first.steps, weight=FULL_PERCENT)
    return replace(complete, message=message, changed_runtime="")


def _leave_unchecked(first: Progress, message: str) -> Progress:
    return replace(_complete(first, message), shortcut="Unchecked")


def follow_plan(stored: Progress, candidate: Candidate) -> Progress:
    """Adjust the stored progress to a plan that may have been edited."""
    plan = select_plan(candidate.plan, stored, is_standard=candidate.is_standard)
    weights = [step.weight for step in plan.steps]
    if stored.phase == "RolledBack":
        return stored
    if stored.phase == "Succeeded":
        step = 1 + sum(weight <= stored.weight for weight in weights)
        if step > len(weights):
            return replace(stored, weight=weights[-1]) if candidate.is_standard else stored
    else:
        step = min(stored.step, len(weights))
        if stored.held or weights[step - 1] == stored.weight:
            return replace(stored, step=step, steps=len(weights))
        # Go by weight, so that deleting a completed step does not skip the current one.
        step = max(1, sum(weight <= stored.weight for weight in weights))
    return rollouts.move_to_step(plan, step, stored)
