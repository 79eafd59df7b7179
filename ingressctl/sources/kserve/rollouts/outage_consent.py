"""Decide whether the owner has asked for the outage with which `maxSurge: 0` replaces a last pod.

An edited runtime, an upgrade of KServe or an edit of the plan can make a new version too, at a time
that no user chose. So only another spec, `attempt` or `skip` allows an outage, and each allows
one. A revert to the spec that serves anyway allows none.
"""

from ingressctl.api.formats.digests import hash_value
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollout_sizes import Edits
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.rollouts.pools import Sizing
from ingressctl.sources.kserve.inferenceservice.podspec import model_fields, predictor_pod
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity, storage, target


def may_stop_canary(scope: ServiceScope, canary: str) -> bool:
    """Return whether the owner has edited the service since a canary got its only pod."""
    plan = _read_plan(scope)
    return bool(plan and hash_edit(scope, plan, canary) != _read_edits(scope, plan, canary).tried)


def may_stop_stable(scope: ServiceScope, canary: str) -> bool:
    """Return whether the owner also asks for something else than the stable version has."""
    plan = _read_plan(scope)
    if plan is None:
        return False
    edits = _read_edits(scope, plan, canary)
    return hash_edit(scope, plan, canary) not in (edits.stable, edits.tried)


def is_reverted(scope: ServiceScope, progress: Progress, sizing: Sizing) -> bool:
    """Return whether a rollout has nothing to do, because the only pod has the spec again."""
    plan, size = _read_plan(scope), sizing.size
    if not (plan and size and size.needed == 1) or size.missing or size.handover:
        return False
    edits = _read_edits(scope, plan, progress.canary)
    is_same = hash_edit(scope, plan, progress.canary) == edits.stable
    is_same = is_same and edits.runtime in ("", model_identity.hash_runtime(scope))
    # KServe creates no revision while the quota is full, so the model may be unknown.
    is_accepted = progress.is_accepted or not progress.model
    return is_same and is_accepted and progress.phase == "Progressing" and not scope.is_standard


def record(scope: ServiceScope, progress: Progress, sizing: Sizing) -> Edits | None:
    """Return the edits to store."""
    plan = _read_plan(scope)
    if plan is None:
        return None
    edits, latest = (
        _read_edits(scope, plan, progress.canary),
        hash_edit(scope, plan, progress.canary),
    )
    stored = rollouts.read_progress(scope.service.raw)
    if progress.is_complete:
        # One that was complete already may not show the latest edit yet, but the one that it tried.
        serving = edits.tried if stored and stored.is_complete and stored.edits else latest
        return Edits(serving, serving, model_identity.hash_runtime(scope))
    is_stopped = sizing.size and sizing.size.is_stable_stopped and not sizing.leaving_share
    return replace(edits, tried=latest) if is_stopped else edits


def _read_plan(scope: ServiceScope) -> Plan | None:
    plan = rollouts.read_plan(scope.service.raw)
    return plan if plan and plan.max_surge and plan.max_surge.is_zero else None


def _read_edits(scope: ServiceScope, plan: Plan, canary: str) -> Edits:
    """Return the stored record of the owner's edits, or start one.

    If the plan has only just got `maxSurge: 0`, a new model of the owner's may be waiting.
    """
    stored, models = storage.read(scope)
    if stored and stored.edits:
        return stored.edits
    accepted = models.accepted_spec if models else ""
    is_new = model_identity.hash_own_spec(scope, canary) != accepted
    is_waiting = is_new if accepted else scope.is_standard
    latest = "" if is_waiting else hash_edit(scope, plan, canary)
    return Edits(latest, latest)


def hash_edit(scope: ServiceScope, plan: Plan, canary: str) -> str:
    """Hash all that counts as an edit of the owner's. A minimum of 0 is no empty default."""
    spec = predictor_pod.normalize(target.get_spec(scope.service, scope.mode, canary))
    edit = [model_fields.drop_empty(spec), spec.get("minReplicas"), plan.attempt, plan.skip]
    return hash_value(edit)
