"""Decide how KServe takes over the traffic of a service whose Routes are pinned.

Without its pin, a Route gets the traffic of its Knative Service. So a component whose latest
revision is not accepted first needs a hold (`rollout_holds`), which KServe must have applied.
The Knative objects are the evidence, because the progress can be missing or outdated.
"""

from collections.abc import Sequence

from ingressctl.api import dns
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollout_waits import OVER_QUOTA
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, ref_of


class Pinned(Record):
    """A component, with its Knative Service and its Route. The Route is empty if missing."""

    name: str
    service: Raw
    route: Raw

    @property
    def stable(self) -> str:
        """The pinned revision, or the one that KServe serves since the pin has ended."""
        if route_pins.is_released(self.service, self.route):
            return get_text(self.service, "status", "latestReadyRevisionName")
        return route_pins.get_stable(self.route) or route_pins.get_stable(self.service)

    @property
    def latest(self) -> str:
        """The revision that was created last."""
        return get_text(self.service, "status", "latestCreatedRevisionName")

    @property
    def has_abandoned_revision(self) -> bool:
        """Whether Knative would route to a third revision until the latest one is ready."""
        ready = get_text(self.service, "status", "latestReadyRevisionName")
        return ready not in (self.stable, self.latest)

    @property
    def can_be_held(self) -> bool:
        """Whether the host that KServe adds for a hold is valid. If not, the Route would fail."""
        label = get_text(self.route, "status", "url").partition("//")[2].partition(".")[0]
        return len(f"{PREVIOUS_TAG}-{label or ref_of(self.service).name}") <= dns.LABEL_LIMIT


def select_held(obj: Raw, components: Sequence[Pinned]) -> frozenset[str]:
    """Return the components whose latest revision must get no traffic."""
    if all(route_pins.is_released(item.service, item.route) for item in components):
        return frozenset()
    progress = rollouts.read_progress(obj)
    if progress is None or progress.kserve is None:
        return frozenset(item.name for item in components if item.latest != item.stable)
    observed = progress.kserve
    changed = {item.name for item in components if item.latest != item.stable}
    changed.update(name for name, pin in observed.pins.items() if pin.is_waiting)
    if rollout_pins.read_current_progress(obj, progress.canary) is None:
        names = frozenset(item.name for item in components)
        at_zero = {name for name in names if rollout_holds.get_percent(obj, name) == 0}
        # Unless an earlier run has made that edit, any component may have a new model.
        is_own_edit = observed.has_hold and progress.canary in at_zero
        return frozenset(at_zero | changed) if is_own_edit else names
    is_accepted = progress.is_accepted and any(
        item.latest == observed.revision for item in components
    )
    # KServe would switch each component of a pair as soon as it is ready.
    is_pair = progress.canary in changed and len(changed) > 1
    if is_pair or not is_accepted:
        return frozenset((progress.canary, *changed))
    return frozenset(item.name for item in components if item.has_abandoned_revision)


def correct_status(obj: Raw, components: Sequence[Pinned], held: frozenset[str]) -> Raw:
    """Return the service with the actual stable revisions in its status.

    Its progress also records that ingressctl, and not the user, sets the coming hold.
    """
    for item in components:
        obj = apply_merge_patch(obj, rollout_pins.build_stable_patch(item.name, item.stable))
    progress = rollouts.read_progress(obj)
    if not (progress and progress.kserve and progress.canary in held):
        return obj
    progress = replace(progress, kserve=replace(progress.kserve, has_hold=True))
    return {**obj, "status": rollouts.with_progress(obj["status"], progress)}


def set_holds(obj: Raw, components: Sequence[Pinned], held: frozenset[str]) -> Raw:
    """Set `canaryTrafficPercent` to 0 for the held components, and remove ingressctl's others."""
    for item in components:
        if item.name in held or rollout_holds.has_own_percent(obj, item.name):
            stamp = rollout_holds.get_stamp(obj, item.name)
            obj = rollout_holds.with_hold(obj, item.name, 0 if item.name in held else None, stamp)
    return obj


def is_blocked_by_quota(obj: Raw) -> bool:
    """Return whether KServe cannot update a service, because the quota admits no further pod."""
    conditions = list_items(obj.get("status"), "conditions")
    return any(OVER_QUOTA in get_text(item, "message") for item in conditions)


def is_written(component: Pinned, *, is_held: bool) -> bool:
    """Return whether the traffic of the Knative Service is safe without the pin."""
    requested = route_pins.list_targets(component.service)
    named = {target.get("revisionName") for target in requested} - {None}
    if is_held:
        return named == {component.stable} == _list_serving(requested)
    return named <= {component.stable, component.latest}


def find_wait(component: Pinned, *, is_held: bool) -> str:
    """Return what must happen before the pin can be removed, or ""."""
    stable, name = component.stable, ref_of(component.service).name
    if not is_written(component, is_held=is_held):
        return (
            f"KServe has not written revision {stable} to Knative Service {name}; check that its "
            "controller runs, and that the namespace's quota has room for one more pod"
        )
    # KServe's traffic names the latest revision. If that has failed, Knative keeps the last split.
    if is_held and _list_serving(route_pins.list_targets(component.route, "status")) - {stable}:
        return f"Knative has not given all traffic to revision {stable}; check that it is ready"
    return ""


def _list_serving(targets: Sequence[Raw]) -> set[str | None]:
    return {target.get("revisionName") for target in targets if target.get("percent")}


def release_hold(obj: Raw, component: str, stable: Raw) -> Raw:
    """Return the service without the field, or at 0 if its latest revision is not accepted.

    `stable` is its stable Revision, which decides if the progress is missing. The stamp
    stays, because removing it would restart the pods.
    """
    stamp, status = (
        rollout_holds.get_stamp(obj, component),
        get_mapping(obj, "status", "components", component),
    )
    is_latest = get_text(stable, "metadata", "name") == status.get("latestCreatedRevision")
    has_stamp = get_text(stable, "metadata", "annotations", rollout_holds.STAMP_ANNOTATION) == stamp
    has_stamp &= bool(stamp) or rollouts.read_progress(obj) is None
    is_safe = (is_latest and has_stamp) or rollout_pins.is_releasable(obj, component)
    return rollout_holds.with_hold(obj, component, None if is_safe else 0, stamp)
