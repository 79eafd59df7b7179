"""The two fields of a component with which a rollout plan holds back KServe's latest revision."""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping, get_text, omit_keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT

PERCENT_FIELD = "canaryTrafficPercent"
STAMP_ANNOTATION = "ingressctl.dev/rollout-stamp"
STABLE_FIELD, PREVIOUS_FIELD = "latestRolledoutRevision", "previousRolledoutRevision"


def get_percent(obj: Raw, component: str) -> int | None:
    """Return the share of the component's latest revision, or None if the field is absent."""
    percent = get_mapping(obj, "spec", component).get(PERCENT_FIELD)
    return percent if isinstance(percent, int) else None


def get_stamp(obj: Raw, component: str) -> str:
    """Return the mark of the component's last edit, or "" if it has had none under a plan."""
    return get_text(obj, "spec", component, "annotations", STAMP_ANNOTATION)


def is_held(obj: Raw, component: str) -> bool:
    """Return whether KServe leaves the promotion of the component's revisions to someone else."""
    percent = get_percent(obj, component)
    return percent is not None and percent < FULL_PERCENT


def would_return_to_previous(obj: Raw, component: str) -> bool:
    """Return whether KServe could take the start of a hold for a rollback to an older revision."""
    previous = get_mapping(obj, "status", "components", component).get(PREVIOUS_FIELD)
    return bool(previous) and not is_held(obj, component)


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
    return progress if progress.kserve.stamp == get_stamp(obj, component) else None


def is_releasable(obj: Raw, component: str) -> bool:
    """Return whether the component's latest revision may get all traffic."""
    status = get_mapping(obj, "status", "components", component)
    if not (status.get(STABLE_FIELD) and is_held(obj, component)):
        return True  # it gets all traffic anyway
    progress = read_current_progress(obj, component)
    if progress is None or progress.kserve is None:
        return False
    revision = progress.kserve.revision
    if revision != status.get("latestCreatedRevision"):
        return False
    if status.get("latestReadyRevision") not in (revision, status[STABLE_FIELD]):
        return False  # until that revision is ready, Knative would route to an abandoned one
    return progress.is_complete or progress.next_stable == revision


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
    is_safe = (is_latest and has_stamp) or is_releasable(obj, component)
    return with_hold(obj, component, None if is_safe else 0, stamp)


def abort(progress: Progress, reason: str) -> Progress:
    """Return the progress that makes the controller roll the canary back."""
    return replace(
        progress, phase="RolledBack", weight=0, message=reason, shortcut="", next_stable=""
    )


def promote(progress: Progress) -> Progress:
    """Return the progress that makes the controller accept and promote the canary."""
    revision = progress.kserve.revision if progress.kserve else ""
    comparison = None if progress.needs_comparison else progress.comparison
    accepted = replace(
        progress, shortcut="Accepted", next_stable=revision, held=False, comparison=comparison
    )
    return replace(accepted, phase="Progressing", step=1, steps=1, weight=FULL_PERCENT, message="")
