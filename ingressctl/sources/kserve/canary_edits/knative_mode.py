"""Set, promote or abort the `canaryTrafficPercent` of a service's components."""

from collections.abc import Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG, InferenceService
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import canary_weights
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.sources.kserve.canary_edits import (
    outage_edits,
    overrides,
    rollback_target,
    steered_rollouts,
)
from ingressctl.sources.kserve.common import released_plans
from ingressctl.sources.kserve.inferenceservice.status.revisions import get_percent, holds_traffic
from ingressctl.sources.kserve.inferenceservice.workloads.builders.knative_traffic import LATEST

_FIELD = "canaryTrafficPercent"
_NO_REVISION = "the {} has no earlier revision, so the latest one gets all traffic even at 0%"
_RESTORE_MODEL = (
    f"make sure that the spec has the good model and no {_FIELD}, and wait until it is ready"
)


def apply(obj: Raw, service: InferenceService, request: Request, reader: Reader) -> Edit:
    """Return the edit for a service in Knative mode. Raises CanaryError."""
    components = dict(service.components)
    if request.component and request.component not in components:
        raise CanaryError(f"there is no {request.component}", f"use {' or '.join(components)}")
    active = [
        name
        for name, spec in components.items()
        if request.component in ("", name)
        and (spec.canaryTrafficPercent is not None or overrides.is_planned(service, (name,)))
    ]
    if request.action == "set":
        names = active or [request.component or "predictor"]
        edit = _set(obj, service, request, names, reader)
        if edit.obj["spec"][names[0]][_FIELD] == 0:
            return _add_rollback_target(edit, service, names[0], request, reader)
        return _check_lag(edit, service, names, reader)
    for word in request.words:
        canary_weights.resolve_name(word, (LATEST,))
    is_released = _is_released(service, request, reader)
    steered = "" if is_released else steered_rollouts.find_component(service, reader.settings)
    if steered and request.component in ("", steered):
        return steered_rollouts.apply(obj, service, steered, request, reader)
    if request.action == "abort":
        active += (
            name
            for name in components
            if name not in active
            and request.component in ("", name)
            and _is_updating(service, name)
        )
    if not active:
        remedy = _suggest_rollback(service, request, reader)
        raise CanaryError(f"there is no canary: {_FIELD} is not set", remedy)
    if request.action == "abort":
        return _abort(obj, service, active, request, reader)
    return _promote(obj, service, active, request, reader)


def _is_released(service: InferenceService, request: Request, reader: Reader) -> bool:
    """Return whether the edit is to a service in the cluster whose plan is suspended."""
    return request.deployed is None and released_plans.is_released(service.raw, reader.settings)


def _promote(
    obj: Raw, service: InferenceService, active: Sequence[str], request: Request, reader: Reader
) -> Edit:
    edit = _check_lag(_with_percent(obj, active, None), service, active, reader)
    progress = rollouts.read_progress(service.raw)
    if progress and progress.is_complete:
        return edit  # the plan can be reused for the next revision
    plan = rollouts.read_plan(service.raw)
    is_manifest = request.deployed is not None or not uid_of(service.raw)
    if plan and is_manifest and overrides.is_planned(service, active):
        return _leave_to_plan(edit, plan, progress)
    if progress and progress.canary in active and (risk := overrides.describe_risk(progress)):
        warning = f"canary {LATEST} ({progress.canary}) {risk}"
        edit = Edit(edit.obj, edit.summary, (warning, *edit.warnings))
    if _is_released(service, request, reader):
        return edit
    return overrides.remove_plan(edit, service, active)


def _leave_to_plan(edit: Edit, plan: Plan, progress: rollouts.Progress | None) -> Edit:
    """Leave the promotion to the rollout plan, which stays in the manifest.

    Without the plan, the next model would get all traffic unchecked.
    """
    if progress and progress.phase == "RolledBack":
        raise CanaryError(
            f"canary {LATEST} ({progress.canary}) {overrides.describe_risk(progress)}",
            "to promote it anyway, add skip: REASON to the rollout plan",
        )
    if (final := plan.steps[-1].weight) < FULL_PERCENT:
        warning = f"the rollout plan ends at {final}%; append the step {{weight: {FULL_PERCENT}}}"
        edit = replace(edit, warnings=(*edit.warnings, warning))
    return replace(edit, summary=f"kept the rollout plan, whose step of 100% promotes {LATEST}")


def _abort(
    obj: Raw, service: InferenceService, names: Sequence[str], request: Request, reader: Reader
) -> Edit:
    """Set the components to 0%, unless the unwanted model would keep or gain traffic."""
    targets = {
        name: rollback_target.find(service, name, request.find_model, reader) for name in names
    }
    for name, target in targets.items():
        if target.revision and _serves_accepted_model(service, name):
            raise CanaryError(
                f"there is no rollout to abort: the {name} serves a model that was already "
                f"accepted, and abort would return all traffic to {target}",
                "to return to an earlier model, put it in the spec",
            )
        if target.is_abandoned:
            raise CanaryError(
                f"abort would give all traffic to the abandoned revision {target}",
                f"{_RESTORE_MODEL}; to use {target.revision} anyway, run: "
                f"{request.command} latest=0",
            )
    if _is_deployed(service) and not any(target.revision for target in targets.values()):
        raise CanaryError(_NO_REVISION.format(" or ".join(names)), _RESTORE_MODEL)
    edit = _with_percent(obj, names, 0)
    if _is_released(service, request, reader):
        edit = outage_edits.add_verdict(edit, names, reader)
    else:
        edit = overrides.remove_plan(edit, service, names)
    for name in names:
        edit = _add_rollback_target(edit, service, name, request, reader)
    return edit


def _serves_accepted_model(service: InferenceService, component: str) -> bool:
    """Return whether a revert or an urgent fix is complete, so that an abort would undo it."""
    progress = rollouts.read_progress(service.raw)
    if progress is None or progress.canary != component or _is_updating(service, component):
        return False
    return progress.is_complete and progress.shortcut == "Accepted"


def _add_rollback_target(
    edit: Edit, service: InferenceService, component: str, request: Request, reader: Reader
) -> Edit:
    """Name the revision that gets a component's traffic at 0%, and warn if it may be wrong."""
    target = rollback_target.find(service, component, request.find_model, reader)
    if target.revision:
        stable = {**edit.stable_revisions, component: target.revision}
        edit = replace(edit, returns_to=(*edit.returns_to, str(target)), stable_revisions=stable)
    if target.is_abandoned:
        warning = f"the abandoned revision {target} gets all traffic"
    elif target.revision:
        return edit
    elif _is_deployed(service):
        warning = _NO_REVISION.format(component)
    else:
        warning = (
            f"a manifest does not show whether the {component} has an earlier revision, or its "
            "model; add --against cluster to check"
        )
    return replace(edit, warnings=(*edit.warnings, warning))


def _suggest_rollback(service: InferenceService, request: Request, reader: Reader) -> str:
    component = request.component or "predictor"
    target = rollback_target.find(service, component, request.find_model, reader)
    if target.is_abandoned or (_is_deployed(service) and not target.revision):
        return "to return to an earlier model, put it in the spec"
    previous = target if target.revision else "the previous revision"
    return f"to return to {previous}, run: {request.command} latest=0"


def _is_deployed(service: InferenceService) -> bool:
    return bool(service.status or uid_of(service.raw))


def _is_updating(service: InferenceService, component: str) -> bool:
    """Return whether a component's newest revision is still to replace the rolled-out one."""
    status = get_mapping(service.status.get("components"), component)
    rolled_out = status.get("latestRolledoutRevision")
    return bool(rolled_out) and status.get("latestCreatedRevision") not in (None, rolled_out)


def _set(
    obj: Raw, service: InferenceService, request: Request, names: Sequence[str], reader: Reader
) -> Edit:
    if len(names) > 1:
        raise CanaryError(f"{' and '.join(names)} have canaries", "choose one with --component")
    # Stored progress shows that the controller runs the plan, whatever flags this command has.
    runs_plans = "workloads" in reader.settings.write or reader.settings.controller.drives_revisions
    is_released = _is_released(service, request, reader)
    if (runs_plans or rollouts.read_progress(service.raw)) and not is_released:
        overrides.require_manual_weights(service, names)
    current = {LATEST: get_percent(service.raw, names[0])}
    changed = canary_weights.resolve(request.words, current, PREVIOUS_TAG, request.command)
    edit = _with_percent(obj, names, (current | changed)[LATEST])
    if not overrides.is_planned(service, names):
        return edit
    when = "if ingressctl runs alone (--setup ingressctl)"
    if reader.settings.has_released_plans:
        when = "once the controller runs again"
    return Edit(edit.obj, edit.summary, (f"the rollout plan overrides this weight {when}",))


def _check_lag(edit: Edit, service: InferenceService, names: Sequence[str], reader: Reader) -> Edit:
    """Warn if the newest revision is unready. Refuse if an old canary would get its traffic."""
    warnings = list(edit.warnings)
    for name in names:
        status = get_mapping(service.status, "components", name)
        newest, ready = status.get("latestCreatedRevision"), status.get("latestReadyRevision")
        if not (ready and newest) or newest == ready:
            continue
        is_old_canary = ready != status.get("latestRolledoutRevision")
        is_raised = get_percent(edit.obj, name) > get_percent(service.raw, name)
        if is_old_canary and is_raised and not holds_traffic(reader):
            raise CanaryError(
                f"{newest} is not ready, so the abandoned revision {ready} would get its traffic",
                f"first run ingressctl wait isvc/{service.name} -n {service.namespace} "
                "--for rollout",
            )
        warnings.append(f"the newest revision {newest} is not ready, and has no traffic yet")
    return replace(edit, warnings=tuple(warnings))


def _with_percent(obj: Raw, names: Sequence[str], percent: int | None) -> Edit:
    spec = dict(obj.get("spec") or {})
    for name in names:
        spec[name] = {**(spec.get(name) or {}), _FIELD: percent}
        if percent is None:
            del spec[name][_FIELD]
    change = (
        "promoted latest"
        if percent is None
        else f"prev {FULL_PERCENT - percent}%, latest {percent}%"
    )
    return Edit({**obj, "spec": spec}, f"{change} ({', '.join(names)})")
