"""Keep KServe's latest revision back with a *hold*, which is a `canaryTrafficPercent` in the spec.

An uninstall hands a service back to KServe with a hold. An installation can also find one, with a
stamp beside it, and replaces it with a pin. `Progress.is_unpinned` marks the progress of a hold.
"""

from ingressctl.api.formats.mappings import get_mapping, get_text, omit_keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import COMPONENTS
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT

PERCENT_FIELD = "canaryTrafficPercent"
STAMP_ANNOTATION = "ingressctl.dev/rollout-stamp"


def get_percent(obj: Raw, component: str) -> int | None:
    """Return the share of the component's latest revision, or None if the field is absent."""
    percent = get_mapping(obj, "spec", component).get(PERCENT_FIELD)
    return percent if isinstance(percent, int) else None


def get_stamp(obj: Raw, component: str) -> str:
    """Return the mark of the edit that a hold belongs to, or ""."""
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
    return progress.kserve.has_hold or progress.is_unpinned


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


def keep_hold(obj: Raw, old: Raw, component: str, *, is_planned: bool, is_same_model: bool) -> Raw:
    """Return an edited service with the fields of a hold, for as long as they are needed.

    A replacement omits both fields. Removing the stamp replaces the pods, so the stamp goes with
    the next model. The API server may admit its own result again, so both follow from `old`.
    """
    percent, stored = get_percent(obj, component), get_percent(old, component)
    stamp, is_own = get_stamp(old, component), has_own_percent(old, component)
    if not is_planned:
        return with_hold(obj, component, None if is_own and percent == stored else percent, "")
    if is_same_model:
        return with_hold(obj, component, stored if is_own else percent, stamp)
    return with_hold(obj, component, 0 if is_own else percent, "")


def has_hold(obj: Raw, component: str) -> bool:
    """Return whether a component has either field of a hold."""
    return bool(get_stamp(obj, component)) or has_own_percent(obj, component)


def unpin_progress(obj: Raw, held: frozenset[str]) -> Raw:
    """Return the service with a progress that has no pin, and marks the hold as a plan's."""
    progress = rollouts.read_progress(obj)
    if not (progress and progress.kserve) or progress.is_unpinned:
        return obj
    before, stamp = progress.kserve, get_stamp(obj, progress.canary)
    if progress.canary in held:
        progress = replace(rollouts.reset_clocks(progress), served=0 if progress.weight else None)
        if progress.is_accepted:
            stamp = before.edit  # no spec has this stamp, so the verdict releases nothing later
    observed = rollouts.Observed(stamp, before.revision, before.source, before.is_skipping)
    status = rollouts.with_progress(obj["status"], replace(progress, kserve=observed))
    return {**obj, "status": status}
