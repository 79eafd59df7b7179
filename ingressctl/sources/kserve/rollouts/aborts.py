"""Keep a service's record of models through an abort, although the abort removes the plan.

`canary abort` removes the plan and sets the canary to 0%, and Flux or Argo CD later restores the
plan. The controller recognizes an abort by that 0%, or by a last rollout that was rolled back. A
plan that is removed in any other state takes the record with it.

| Without the plan, the spec has | The record keeps                   | When the plan returns    |
|--------------------------------|------------------------------------|--------------------------|
| the aborted model at 0%        | its verdicts, and that rollout     | the rollout continues    |
| anything else                  | its verdicts, with the abort's own | the verdicts apply again |
"""

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity, storage, target


def remember(scope: ServiceScope) -> ModelRecord | None:
    """Return the record for a service without a plan, or None unless an abort removed the plan."""
    stored, record = storage.read(scope)
    record = record or ModelRecord()
    stable = model_identity.identify_component(scope, "predictor") if scope.is_standard else ""
    last = stored if stored and stored.is_abortable else record.aborted
    is_withdrawn = last is not None and _is_withdrawn(scope, last)
    if last and (is_withdrawn or last.phase == "RolledBack"):
        aborted = storage.build_copy(rollout_pins.abort(last, rollouts.ABORTED))
        if aborted.model != stable:  # such a canary tests something else, like its resources
            record = record.reject(aborted)
        return replace(record, aborted=aborted if is_withdrawn else None, unplanned=stable)
    if record.unplanned is None:
        return None
    return replace(record, unplanned=stable)


def restore(stored: Progress | None, record: ModelRecord) -> tuple[Progress | None, ModelRecord]:
    """Return the state with which a plan continues that was removed by an abort.

    Like any plan that is added, it accepts the model that served without it, unless that one was
    rejected. A model that arrives together with the plan is not accepted.
    """
    if record.unplanned and all(entry.model != record.unplanned for entry in record.rejected):
        record = record.accept(record.unplanned)
    if record.aborted:
        stored = replace(record.aborted, size=stored.size if stored else None)
    return stored, replace(record, aborted=None, unplanned=None)


def _is_withdrawn(scope: ServiceScope, progress: Progress) -> bool:
    """Return whether the spec still has the rollout's model, and gives it no traffic."""
    service, name = scope.service, progress.canary
    if scope.is_standard:
        weights = {item.predictor.name: item.trafficPercent for item in service.canaries}
        percent = weights.get(name)
    else:
        percent = target.get_spec(service, scope.mode, name).get("canaryTrafficPercent")
    if percent != 0:
        return False
    if model_identity.hash_own_spec(scope, name) == progress.own_spec:
        return True  # an edit of the runtime is no retry
    return rollouts.is_same_model(model_identity.identify_canary(scope, name), progress.model)
