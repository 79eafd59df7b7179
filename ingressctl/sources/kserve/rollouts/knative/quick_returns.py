"""Send the traffic back to an earlier revision at once, if that one still has enough pods.

A revert gets a new revision, whose model must load first. Knative keeps the pods of the revision
that had the same model for a minute or two, so that one serves in the meantime.

It has enough with three quarters of the pods.
"""

from collections.abc import Sequence

from ingressctl.api.knative import keys
from ingressctl.api.kserve.rollouts import Pin, Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import labels_of
from ingressctl.core.kinds import POD
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import promotion_room
from ingressctl.sources.kserve.rollouts.knative import revision_state
from ingressctl.sources.kserve.rollouts.knative.revision_sizes import Versions
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision


def resume[Component: Versions](
    scope: ServiceScope, components: Sequence[Component]
) -> list[Component]:
    """Make the running revisions of an accepted model the stable ones, until its new ones serve.

    Components that change together must all have one.
    """
    canary = components[0]
    if not canary.has_new_model or canary.latest.is_available:
        return list(components)
    running = {item.name: _find_running(scope, item) for item in components if item.has_new_model}
    if not all(revision.name for revision in running.values()):
        return list(components)
    return [_with_stable(scope, item, running.get(item.name, item.stable)) for item in components]


def _find_running(scope: ServiceScope, component: Versions) -> Revision:
    """Return a revision that can carry the load with the latest one's model, or a nameless one."""
    needed = promotion_room.compute_min_available(component.stable.ready_pods)
    labels = {keys.SERVICE: scope.service.object_name(component.name)}
    pods = scope.reader.list(POD, scope.service.namespace, labels)
    for name in sorted({labels_of(pod).get(keys.REVISION, "") for pod in pods}, reverse=True):
        revision = revision_state.read(scope, name)
        can_serve = revision.is_available and revision.ready_pods >= needed
        if can_serve and revision.model == component.latest.model:
            return revision
    return revision_state.read(scope, "")


def undo_promotion[Component: Versions](
    scope: ServiceScope, component: Component, pin: Pin, stored: Progress
) -> Component:
    """Return a pinned component with its previous revision, if its promotion was aborted."""
    if stored.phase != "RolledBack" or not pin.previous or component.stable.name != pin.stable:
        return component
    previous = revision_state.read(scope, pin.previous)
    return replace(_with_stable(scope, component, previous), has_new_model=True)


def find_previous(scope: ServiceScope, stable: str, pin: Pin, stored: Progress) -> str:
    """Return the revision that the plan's steps have replaced, for as long as its pods run.

    A revision that a revert or a skip has replaced is the one that the user wanted to be rid of.
    """
    name = pin.previous
    if pin.stable != stable:
        name = pin.stable if stored.is_accepted and not stored.shortcut else ""
    is_aborting = stored.phase == "RolledBack"
    return name if name and (is_aborting or _is_running(revision_state.read(scope, name))) else ""


def forget_previous(
    pins: dict[str, Pin], progress: Progress, stored: Progress | None
) -> dict[str, Pin]:
    """Drop the previous revisions once another model follows, whose rollback is no such abort."""
    if stored and stored.has_same_model(progress):
        return pins
    return {name: replace(pin, previous="") for name, pin in pins.items()}


def _is_running(revision: Revision) -> bool:
    return revision.is_available and revision.has_ready_pod


def _with_stable[Component: Versions](
    scope: ServiceScope, component: Component, stable: Revision
) -> Component:
    restored_revisions.set_stable(scope, component.name, stable.name)
    return replace(component, stable=stable)
