"""Read and edit the state with which a rollout plan holds back KServe's latest revision.

The state is in the service's progress, and on the objects that `route_pins` describes.
"""

import zlib

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.observed_generation import get_generation
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.api.traffic import FULL_PERCENT

STABLE_FIELD, PREVIOUS_FIELD = "latestRolledoutRevision", "previousRolledoutRevision"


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
    """Return the patch that corrects the stable revision in KServe's status.

    It clears the previous revision, to which KServe would return at any share below 100.
    """
    return {"status": {"components": {component: {STABLE_FIELD: stable, PREVIOUS_FIELD: None}}}}


def build_copy(stable: str | None, record: str | None, *, is_redundant: bool = False) -> Raw:
    """Return the patch that stores a pin and the record of models on a Knative Service."""
    annotations = {
        route_pins.ANNOTATION: stable,
        route_pins.REDUNDANT_ANNOTATION: "true" if is_redundant else None,
        rollouts.MODELS_ANNOTATION: record,
    }
    return {"metadata": {"annotations": annotations}}


def identify_edit(obj: Raw) -> str:
    """Return a value that changes with the service's spec and with its plan."""
    plan = annotations_of(obj).get(rollouts.PLAN_ANNOTATION, "")
    return f"{get_generation(obj)}-{zlib.crc32(plan.encode(errors='replace')):x}"


def read_current_progress(obj: Raw, component: str) -> Progress | None:
    """Return the stored progress, or None unless it is about the component's last edit."""
    progress = rollouts.read_progress(obj)
    if progress is None or progress.kserve is None or progress.canary != component:
        return None
    if progress.is_unpinned:
        is_current = progress.kserve.stamp == rollout_holds.get_stamp(obj, component)
    else:
        is_current = progress.kserve.edit == identify_edit(obj)
    return progress if is_current else None


def is_releasable(obj: Raw, component: str) -> bool:
    """Return whether the model in the component's spec may get all traffic."""
    progress = read_current_progress(obj, component)
    if get_pinned(obj, component):
        return bool(
            progress and progress.kserve and (progress.is_accepted or progress.kserve.is_skipping)
        )
    if not (get_stable(obj, component) and rollout_holds.is_held(obj, component)):
        return True  # it gets all traffic anyway
    latest = get_text(obj, "status", "components", component, "latestCreatedRevision")
    return bool(progress and progress.is_complete) and latest == get_stable(obj, component)


def abort(progress: Progress, reason: str) -> Progress:
    """Return the progress that makes the controller roll the canary back at once.

    A rollback that has already begun keeps its reason.
    """
    if progress.phase == "RolledBack":
        return hasten(progress)
    aborted = replace(progress, phase="RolledBack", weight=0, served=progress.share or None)
    return replace(hasten(aborted), message=reason, shortcut="", next_stable="")


def hasten(progress: Progress) -> Progress:
    """Return the progress with gradual draining off, so that a canary loses its traffic at once."""
    size = progress.size and replace(progress.size, leaving="")
    return replace(progress, is_gradual=False, size=size)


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
        is_gradual=False,
    )
    return replace(accepted, phase="Progressing", step=1, steps=1, weight=FULL_PERCENT, message="")
