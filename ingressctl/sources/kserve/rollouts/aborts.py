"""Remember an abort although it has removed the plan, which Flux or Argo CD will restore.

`canary abort` removes the plan and sets the canary to 0%. While the spec stays like that, the
record of models keeps the rollout as rolled back. A plan that returns continues from there.
"""

from __future__ import annotations

from ingressctl.api.kserve import rollout_pins, rollouts
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity, storage, target


def remember(scope: ServiceScope) -> ModelRecord | None:
    """Return the record for a service without a plan, or None unless its model is aborted."""
    stored, record = storage.read(scope)
    record = record or ModelRecord()
    progress = stored if stored and stored.is_abortable else record.aborted
    if progress is None or not _is_withdrawn(scope, progress):
        return None
    progress = rollout_pins.abort(progress, rollouts.ABORTED)
    # A plan that is added accepts the model that serves by then, which may be another one.
    return ModelRecord(
        rejected=record.rejected, skips=record.skips, aborted=storage.build_copy(progress)
    )


def restore(stored: Progress | None, record: ModelRecord) -> tuple[Progress | None, ModelRecord]:
    """Return the state with which a plan continues that was removed by an abort."""
    if record.aborted is None:
        return stored, record
    size = stored.size if stored else None
    return replace(record.aborted, size=size), replace(record, aborted=None)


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
