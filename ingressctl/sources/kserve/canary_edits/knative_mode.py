"""Set, promote or abort the `canaryTrafficPercent` of a service's components."""

from __future__ import annotations

from collections.abc import Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG, InferenceService
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import canary_weights
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.sources.kserve.canary_edits import overrides
from ingressctl.sources.kserve.inferenceservice.workloads.knative_traffic import LATEST

_FIELD = "canaryTrafficPercent"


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
        return _warn_about_lag(_set(obj, service, request, names, reader), service, names)
    for word in request.words:
        canary_weights.resolve_name(word, (LATEST,))
    if request.action == "abort":
        active += (
            name
            for name in components
            if name not in active
            and request.component in ("", name)
            and _is_updating(service, name)
        )
    if not active:
        raise CanaryError(
            f"there is no canary: {_FIELD} is not set",
            f"to return to the previous revision, run: {request.command} latest=0",
        )
    if request.action == "abort":
        return overrides.remove_plan(_with_percent(obj, active, 0), service, active)
    edit = _warn_about_lag(_with_percent(obj, active, None), service, active)
    progress = rollouts.read_progress(service.raw)
    if progress and (progress.phase, progress.weight) == ("Succeeded", FULL_PERCENT):
        return edit  # the plan can be reused for the next revision
    if progress and progress.phase == "RolledBack" and progress.canary in active:
        warning = f"canary {LATEST} ({progress.canary}) was rolled back: {progress.message}"
        edit = Edit(edit.obj, edit.summary, (warning, *edit.warnings))
    return overrides.remove_plan(edit, service, active)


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
    if "workloads" in reader.settings.write or rollouts.read_progress(service.raw):
        overrides.require_manual_weights(service, names)
    percent = dict(service.components)[names[0]].canaryTrafficPercent
    current = {LATEST: FULL_PERCENT if percent is None else percent}
    changed = canary_weights.resolve(request.words, current, PREVIOUS_TAG, request.command)
    edit = _with_percent(obj, names, (current | changed)[LATEST])
    if not overrides.is_planned(service, names):
        return edit
    warning = (
        "the rollout plan overrides this weight if the controller has --write routes,workloads"
    )
    return Edit(edit.obj, edit.summary, (warning,))


def _warn_about_lag(edit: Edit, service: InferenceService, names: Sequence[str]) -> Edit:
    """Add a warning if the newest revision must become ready before it gets its traffic."""
    warnings = list(edit.warnings)
    for name in names:
        status = (service.status.get("components") or {}).get(name) or {}
        newest, ready = status.get("latestCreatedRevision"), status.get("latestReadyRevision")
        if ready and newest and newest != ready and edit.obj["spec"][name].get(_FIELD) != 0:
            warnings.append(f"the newest revision {newest} is not ready, and has no traffic yet")
    return Edit(edit.obj, edit.summary, tuple(warnings))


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
