"""Read and edit the state with which a rollout plan holds back KServe's latest revision.

A pinned Route does that (`route_pins`). 0.8.0 used a *hold* instead: `canaryTrafficPercent` and a
stamp in the spec. An upgrade finds those fields, and an uninstall leaves the first one behind.
"""

from __future__ import annotations

import zlib

from ingressctl.api.formats.mappings import get_mapping, get_text, omit_keys
from ingressctl.api.kserve import rollouts, route_pins
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.observed_generation import get_generation
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.api.traffic import FULL_PERCENT

PERCENT_FIELD = "canaryTrafficPercent"
STAMP_ANNOTATION = "ingressctl.dev/rollout-stamp"
STABLE_FIELD, PREVIOUS_FIELD = "latestRolledoutRevision", "previousRolledoutRevision"


def get_percent(obj: Raw, component: str) -> int | None:
    """Return the share of the component's latest revision, or None if the field is absent."""
    percent = get_mapping(obj, "spec", component).get(PERCENT_FIELD)
    return percent if isinstance(percent, int) else None


def get_stamp(obj: Raw, component: str) -> str:
    """Return the mark that 0.8.0 gave to the component's last edit, or ""."""
    return get_text(obj, "spec", component, "annotations", STAMP_ANNOTATION)


def is_held(obj: Raw, component: str) -> bool:
    """Return whether KServe leaves the promotion of the component's revisions to someone else."""
    percent = get_percent(obj, component)
    return percent is not None and percent < FULL_PERCENT


def has_own_percent(obj: Raw, component: str) -> bool:
    """Return whether ingressctl has set the component's `canaryTrafficPercent` itself."""
    if get_percent(obj, component) is None:
        return False
    progress = rollouts.read_progress(obj)
    if progress is None or progress.kserve is None or progress.canary != component:
        return bool(get_stamp(obj, component))
    return progress.kserve.has_hold or not progress.kserve.edit


def get_pinned(obj: Raw, component: str) -> str:
    """Return the stable revision of a component whose Route is pinned, or ""."""
    progress = rollouts.read_progress(obj)
    pin = progress.kserve.pins.get(component) if progress and progress.kserve else None
    return pin.stable if pin else ""


def get_stable(obj: Raw, component: str) -> str:
    """Return the stable revision, or "". KServe's own field goes stale under a pin."""
    return get_pinned(obj, component) or get_text(
        obj, "status", "components", component, STABLE_FIELD
    )


def build_stable_patch(component: str, stable: str) -> Raw:
    """Return the patch that corrects that field.

    It clears the previous revision, to which KServe would return at any share below 100.
    """
    return {"status": {"components": {component: {STABLE_FIELD: stable, PREVIOUS_FIELD: None}}}}


def build_copy(stable: str | None, record: str | None) -> Raw:
    """Return the patch that stores a pin and the record of models on a Knative Service."""
    annotations = {route_pins.ANNOTATION: stable, rollouts.MODELS_ANNOTATION: record}
    return {"metadata": {"annotations": annotations}}


def identify_edit(obj: Raw) -> str:
    """Return a value that changes with the service's spec and with its plan."""
    plan = annotations_of(obj).get(rollouts.PLAN_ANNOTATION, "")
    return f"{get_generation(obj)}-{zlib.crc32(plan.encode(errors='replace')):x}"


def with_hold(obj: Raw, component: str, percent: int | None, stamp: str) -> Raw:
    """Return the service with both fields replaced. None and "" remove them."""
    if (get_percent(obj, component), get_stamp(obj, component)) == (percent, stamp):
        return obj
    stored = get_mapping(obj, "spec", component)
    spec = omit_keys(stored, PERCENT_FIELD, "annotations")
    annotations = omit_keys(get_mapping(stored, "annotations"), STAMP_ANNOTATION)
    if stamp:
        annotations[STAMP_ANNOTATION] = stamp
    if annotations:
        spec["annotations"] = annotations
    if percent is not None:
        spec[PERCENT_FIELD] = percent
    return {**obj, "spec": {**obj["spec"], component: spec}}


def read_current_progress(obj: Raw, component: str) -> Progress | None:
    """Return the stored progress, or None unless it is about the component's last edit."""
    progress = rollouts.read_progress(obj)
    if progress is None or progress.kserve is None or progress.canary != component:
        return None
    if progress.kserve.edit:
        return progress if progress.kserve.edit == identify_edit(obj) else None
    return progress if progress.kserve.stamp == get_stamp(obj, component) else None


def is_releasable(obj: Raw, component: str) -> bool:
    """Return whether the model in the component's spec may get all traffic."""
    progress = read_current_progress(obj, component)
    if get_pinned(obj, component):
        return bool(
            progress and progress.kserve and (progress.is_accepted or progress.kserve.is_skipping)
        )
    if not (get_stable(obj, component) and is_held(obj, component)):
        return True  # it gets all traffic anyway
    latest = get_text(obj, "status", "components", component, "latestCreatedRevision")
    return bool(progress and progress.is_complete) and latest == get_stable(obj, component)


def find_held_component(obj: Raw) -> str:
    """Return the component whose field a plan has set, or "". The plan may have been removed."""
    for component in COMPONENTS:
        if not is_held(obj, component):
            continue
        plan, progress = rollouts.read_plan(obj), rollouts.read_progress(obj)
        is_planned = plan is not None and component == plan.component
        is_marked = bool(get_stamp(obj, component))
        is_marked |= bool(progress and progress.kserve and progress.canary == component)
        if get_percent(obj, component) == 0 and (is_planned or is_marked):
            return component
        if is_planned and is_marked:
            return component
    return ""


def release(obj: Raw, component: str, stable: Raw) -> Raw:
    """Return the service without the field, or at 0 if its latest revision is not accepted.

    `stable` is its stable Revision, which decides if 0.7.0 has erased the progress. The stamp
    stays, because removing it would restart the pods.
    """
    stamp, status = get_stamp(obj, component), get_mapping(obj, "status", "components", component)
    is_latest = get_text(stable, "metadata", "name") == status.get("latestCreatedRevision")
    has_stamp = get_text(stable, "metadata", "annotations", STAMP_ANNOTATION) == stamp
    has_stamp &= bool(stamp) or rollouts.read_progress(obj) is None
    is_safe = (is_latest and has_stamp) or is_releasable(obj, component)
    return with_hold(obj, component, None if is_safe else 0, stamp)


def abort(progress: Progress, reason: str) -> Progress:
    """Return the progress that makes the controller roll the canary back."""
    aborted = replace(progress, phase="RolledBack", weight=0, served=progress.share or None)
    return replace(aborted, message=reason, shortcut="", next_stable="")


def promote(progress: Progress) -> Progress:
    """Return the progress that makes the controller accept and promote the canary."""
    revision = progress.kserve.revision if progress.kserve else ""
    if progress.kserve and not revision:
        return replace(progress, kserve=replace(progress.kserve, is_skipping=True))
    comparison = None if progress.needs_comparison else progress.comparison
    accepted = replace(
        progress,
        shortcut="Accepted",
        next_stable=revision,
        held=False,
        comparison=comparison,
        served=progress.share,
        unstarted_spec="",
    )
    return replace(accepted, phase="Progressing", step=1, steps=1, weight=FULL_PERCENT, message="")
