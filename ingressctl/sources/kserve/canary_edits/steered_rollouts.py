"""Abort or promote a rollout on the revisions that KServe creates.

The pinned Route overrides `canaryTrafficPercent` there, and an edit of the spec would need KServe's
webhook. So the edit is to the stored progress, and the controller then moves the traffic.
"""

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import model_records, rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.core.status import route_status
from ingressctl.sources.kserve.canary_edits import overrides
from ingressctl.sources.kserve.canary_edits.rollback_target import RollbackTarget
from ingressctl.sources.kserve.rollouts import scopes, served_state
from ingressctl.sources.kserve.rollouts.pinned_routes import revisions

_REVERT = "put the earlier model in the spec, which needs no rollout"


def find_component(service: InferenceService, settings: Settings) -> str:
    """Return the component whose revisions a controller steers by the service's plan, or ""."""
    plan, progress = rollouts.read_plan(service.raw), rollouts.read_progress(service.raw)
    # A progress outlives its controller, so it is evidence only if Deployments cannot be listed.
    may_be_hidden = progress and progress.kserve and DEPLOYMENT not in settings.listed
    is_installed = settings.controller.drives_revisions or settings.has_released_plans
    return plan.component if plan and (is_installed or may_be_hidden) else ""


def apply(
    obj: Raw, service: InferenceService, component: str, request: Request, reader: Reader
) -> Edit:
    """Return the service with the progress of an abort or a promotion. Raises CanaryError."""
    if request.deployed is not None or not uid_of(service.raw):
        remedy = _REVERT if request.action == "abort" else "add skip: REASON to the plan"
        raise CanaryError(
            f"a manifest cannot {request.action} a rollout plan beside KServe",
            f"run the command without -f, or {remedy}",
        )
    progress = _read_progress(obj, component, reader)
    if progress is None or progress.kserve is None:
        raise CanaryError(
            f"the controller has not seen the {component}'s latest model, so it has no rollout yet",
            "try again in a moment, or run ingressctl check to see whether the controller runs",
        )
    if request.action == "promote":
        return _promote(obj, progress, progress.kserve.revision, reader)
    stable = rollout_pins.get_stable(obj, component)
    if progress.is_accepted and progress.size and progress.size.leaving:
        hastened = _with_progress(obj, rollout_pins.hasten(progress))
        return Edit(hastened, f"{progress.size.leaving} 0% ({component})")
    pin = progress.kserve.pins.get(component)
    if progress.is_complete and pin and pin.previous:
        return _build_abort(_reject_promoted(obj, progress), component, pin.previous, request)
    if progress.is_accepted or stable in ("", progress.kserve.revision):
        raise CanaryError(
            f"there is no rollout to abort: the {component}'s model is already accepted",
            f"to go back, {_REVERT}",
        )
    unskipped = replace(progress, kserve=replace(progress.kserve, is_skipping=False))
    aborted = rollout_pins.abort(unskipped, rollouts.ABORTED)
    if aborted != progress:  # an earlier, accepted model keeps its turn
        obj = _with_progress(obj, replace(aborted, next_stable=progress.next_stable))
    edit = _build_abort(obj, component, stable, request)
    return replace(edit, warnings=(aborted.outage,)) if progress.is_stable_down else edit


def _reject_promoted(obj: Raw, progress: Progress) -> Raw:
    """Return the service in which the model that was just promoted is no longer accepted."""
    aborted = rollout_pins.abort(progress, rollouts.ABORTED)
    record = model_records.parse(get_mapping(obj, "status", "annotations")) or ModelRecord()
    text = record.reject(aborted).encode()
    status = route_status.annotate(obj["status"], rollouts.MODELS_ANNOTATION, text)
    return _with_progress({**obj, "status": status}, aborted)


def _build_abort(obj: Raw, component: str, stable: str, request: Request) -> Edit:
    return Edit(
        obj,
        f"prev 100%, latest 0% ({component})",
        returns_to=(str(RollbackTarget(stable, request.find_model(stable))),),
        stable_revisions={component: stable},
    )


def _read_progress(obj: Raw, component: str, reader: Reader) -> Progress | None:
    """Return the progress of the spec's model, even if the controller has missed another edit."""
    stored, scope = rollouts.read_progress(obj), scopes.build(obj, reader)
    source = revisions.identify_source(scope, component) if scope else None
    if stored and stored.kserve and (stored.canary, stored.kserve.source) == (component, source):
        return stored
    return rollout_pins.read_current_progress(obj, component)


def _promote(obj: Raw, progress: Progress, latest: str, reader: Reader) -> Edit:
    summary = f"promoted latest ({progress.canary})"
    if progress.is_complete or progress.is_next_stable:
        return Edit(obj, summary)
    warnings = []
    if risk := overrides.describe_risk(progress):
        warnings.append(f"canary latest ({progress.canary}) {risk}")
    service = served_state.read_service(obj, progress.canary, reader)
    is_ready = latest == get_text(service, "status", "latestReadyRevisionName")
    if not latest:
        warnings.append("the model has no revision yet, and gets its traffic once one is ready")
    elif not is_ready or progress.wait in (Reason.CRASHED, Reason.UNAVAILABLE):
        warnings.append(f"the newest revision {latest} is not ready, and has no traffic yet")
    return Edit(_with_progress(obj, rollout_pins.promote(progress)), summary, tuple(warnings))


def _with_progress(obj: Raw, progress: Progress) -> Raw:
    return {**obj, "status": rollouts.with_progress(obj["status"], progress)}
