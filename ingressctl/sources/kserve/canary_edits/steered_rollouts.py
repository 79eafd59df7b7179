"""Abort or promote a rollout on the revisions that KServe creates.

The webhook undoes an edit of `canaryTrafficPercent` there, and refuses to remove the plan. So the
edit is to the stored progress, and the controller then moves the traffic.
"""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.sources.kserve.canary_edits import overrides
from ingressctl.sources.kserve.canary_edits.rollback_target import RollbackTarget

_REVERT = "put the earlier model in the spec, which needs no rollout"


def find_component(service: InferenceService, reader: Reader) -> str:
    """Return the component whose revisions a controller steers by the service's plan, or ""."""
    plan, progress = rollouts.read_plan(service.raw), rollouts.read_progress(service.raw)
    # A progress outlives its controller, so it is evidence only if Deployments cannot be listed.
    may_be_hidden = progress and progress.kserve and DEPLOYMENT not in reader.settings.listed
    if plan and (reader.settings.controller.drives_revisions or may_be_hidden):
        return plan.component
    return ""


def apply(obj: Raw, service: InferenceService, component: str, request: Request) -> Edit:
    """Return the service with the progress of an abort or a promotion. Raises CanaryError."""
    if request.deployed is not None or not uid_of(service.raw):
        remedy = _REVERT if request.action == "abort" else "add skip: REASON to the plan"
        raise CanaryError(
            f"a manifest cannot {request.action} a rollout plan beside KServe",
            f"run the command without -f, or {remedy}",
        )
    progress = rollout_holds.read_current_progress(obj, component)
    if progress is None or progress.kserve is None or not progress.kserve.revision:
        raise CanaryError(
            f"the {component}'s latest edit has no revision yet, and so no traffic",
            f"try again in a moment, or see ingressctl canary {service.name} status",
        )
    status, latest = get_mapping(obj, "status", "components", component), progress.kserve.revision
    stable = get_text(status, rollout_holds.STABLE_FIELD)
    if request.action == "promote":
        return _promote(obj, progress, latest, is_ready=latest == status.get("latestReadyRevision"))
    if progress.shortcut or stable in ("", latest) or progress.next_stable == latest:
        raise CanaryError(
            f"there is no rollout to abort: the model of {latest} is already accepted",
            f"to go back, {_REVERT}",
        )
    if progress.phase != "RolledBack":
        aborted = rollout_holds.abort(progress, "aborted with ingressctl canary abort")
        obj = _with_progress(obj, replace(aborted, next_stable=progress.next_stable))
    target = RollbackTarget(stable, request.find_model(stable))
    return Edit(obj, f"prev 100%, latest 0% ({component})", returns_to=(str(target),))


def _promote(obj: Raw, progress: Progress, latest: str, *, is_ready: bool) -> Edit:
    summary = f"promoted latest ({progress.canary})"
    if progress.is_complete or progress.next_stable == latest:
        return Edit(obj, summary)
    warnings = []
    if risk := overrides.describe_risk(progress):
        warnings.append(f"canary latest ({progress.canary}) {risk}")
    if not is_ready:
        warnings.append(f"the newest revision {latest} is not ready, and has no traffic yet")
    promoted = replace(rollout_holds.promote(progress), comparison=None)
    return Edit(_with_progress(obj, promoted), summary, tuple(warnings))


def _with_progress(obj: Raw, progress: Progress) -> Raw:
    return {**obj, "status": rollouts.with_progress(obj["status"], progress)}
