"""Keep a service's record of models up to date, and report a model that serves unaccepted.

The record survives a restore, except with `--compat kserve` or beside KServe in Standard mode.
Removing the plan erases it, except in an abort or after a rollback, and so does a stop beside
KServe. Files have no record, so a preview against files assumes that only the baseline's predictor
was accepted, apart from a revert in Git.

While a model serves that the plan could not hold back, `wait --for rollout` fails until the user
reverts, skips the plan or starts a canary. A canary at 100% keeps its traffic when the predictor's
runtime is edited, and its stage becomes Bypassed.
"""

from collections.abc import Iterator

from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Progress, is_same_model
from ingressctl.api.records import replace
from ingressctl.core import findings
from ingressctl.core.results.outcome import Event, Finding, Outcome
from ingressctl.core.status import workload_progress
from ingressctl.finding_codes import codes
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import aborts, model_identity, served_specs, storage


def load_history(scope: ServiceScope, plan: Plan) -> History:
    """Read the stored history, and add the models that the manifest itself accepts."""
    progress, record = storage.read(scope)
    is_new = record is None
    progress, record = aborts.restore(progress, record or ModelRecord())
    is_first = not record.accepted
    if is_new:
        component = "predictor" if scope.is_standard else plan.component
        record = record.accept_all(served_specs.list_accepted(scope, component))
    record = record.add_result(progress)
    stable = model_identity.identify_component(scope, "predictor") if scope.is_standard else ""
    record = record.complete(stable, _iter_canaries(scope, plan))
    if plan.skip and plan.skip not in record.skips:
        component = "predictor" if scope.is_standard else plan.component
        if is_new:  # the record may have been lost, and this value used long ago
            record = record.use_skip(plan.skip)
        elif model := model_identity.identify_component(scope, component):
            record = record.use_skip(plan.skip).accept(model)
    if stable and not record.accepted and not _has_served(scope):
        return History(progress, record)  # the first model may be corrected until it starts
    # Accepting the stable model again keeps later canaries from pushing it out of the record.
    is_reverted = scope.service.ref in scope.reader.settings.reverted  # files have no record of it
    is_known = is_first or is_reverted or stable in record.accepted
    if stable and (is_known or _is_promotion(scope, progress, stable)):
        record = record.accept(stable)
    elif is_reverted and (model := model_identity.identify_component(scope, plan.component)):
        record = record.accept(model)
    return History(progress, record, stable)


def _iter_canaries(scope: ServiceScope, plan: Plan) -> Iterator[str]:
    """Yield the identity of each model in the manifest that a plan can roll out."""
    names = [canary.predictor.name or "" for canary in scope.service.canaries]
    for name in names if scope.is_standard else [plan.component]:
        yield model_identity.identify_canary(scope, name)


def _has_served(scope: ServiceScope) -> bool:
    deployment = scope.get_deployment(scope.service.object_name("predictor"))
    return scope.assumes_ready or workload_progress.count_pods(deployment) > 0


def _is_promotion(scope: ServiceScope, progress: Progress | None, stable: str) -> bool:
    """Return whether the stable model is the rollout's canary, which has been promoted.

    A user may promote it before its last step, once it has started. Files do not show how far it
    has got.
    """
    if progress is None or progress.shortcut == "Unchecked":
        return False
    if not is_same_model(progress.model, stable):
        return False
    is_unstarted = progress.stage == "Held" and not progress.started
    return scope.is_fresh or not (progress.phase == "RolledBack" or progress.held or is_unstarted)


def check(scope: ServiceScope, history: History, progress: Progress | None) -> Iterator[Finding]:
    """Report the model that gets traffic although the plan has not accepted it."""
    if history.is_stable_unchecked:
        problem = f"the predictor's model or runtime was changed in place (model {history.stable})"
        for rejection in history.record.rejected:
            if rejection.model == history.stable:
                problem = f"the predictor has a model that was rolled back ({rejection.reason})"
        remedy = "revert the change and make it in spec.canary"
    elif progress and progress.shortcut == "Unchecked":
        problem, remedy = progress.message, "put the model that should serve in spec.predictor"
    else:
        return
    yield Finding.of(
        codes.MODEL_BYPASSES_PLAN,
        scope.service.ref,
        path="spec.predictor",
        problem=problem,
        remedy=f"{remedy}; to accept the predictor's model, add skip: REASON to the plan",
    )


def report(
    scope: ServiceScope, history: History, progress: Progress | None, outcome: Outcome
) -> Outcome:
    """Add the finding for an unaccepted model to an outcome, with its Event."""
    for finding in check(scope, history, progress):
        outcome = warn(outcome, "RolloutBypassed", finding)
    return outcome


def warn(outcome: Outcome, reason: str, finding: Finding) -> Outcome:
    """Add a finding about a plan that does not hold or run, and a Warning with its text."""
    message = findings.format_with_help(finding)
    return replace(
        outcome,
        findings=(*outcome.findings, finding),
        events=(*outcome.events, Event("Warning", reason, message)),
    )
