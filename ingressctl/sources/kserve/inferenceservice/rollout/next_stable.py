"""Let an accepted model become the stable revision, even if a later commit overtakes it.

An urgent fix or a revert in Knative mode gets all traffic once its revision is ready. If the next
model arrives before that, `latest` no longer names that revision, and the broken one would stay
stable. So the progress keeps the revision's name, and the next model waits at 0% until the revision
is stable and routed, or has failed.
"""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions


def record(scope: ServiceScope, state: RolloutState) -> RolloutState:
    """Store the name of the revision that an accepted model is starting in."""
    progress, revision = state.progress, state.names["canary"]
    is_starting = progress.shortcut == "Accepted" and progress.phase == "Progressing"
    if scope.is_standard or not (is_starting and revision and scope.reader.snapshot.is_live):
        return state
    return replace(state, progress=replace(progress, next_stable=revision))


def inherit(scope: ServiceScope, progress: Progress, stored: Progress | None) -> Progress:
    """Hold a later model back for the overtaken revision, and make that stable once it is ready."""
    if stored is None or not stored.next_stable:
        return progress
    if progress.shortcut and progress.phase == "Progressing":
        return progress  # the newest accepted model wins
    name = stored.next_stable
    revision = scope.reader.get(scope.build_ref(KNATIVE_REVISION, name))
    ready = conditions.get_status(get_mapping(revision, "status"), "Ready") if revision else "False"
    is_obsolete = progress.phase == "Succeeded" or progress.canary != stored.canary
    if is_obsolete or ready == "False" or _is_serving(scope, progress.canary, name):
        return replace(progress, next_stable="")
    if ready == "True":
        restored_revisions.set_stable(scope, progress.canary, name)
    return replace(progress, weight=0, held=progress.phase == "Progressing", next_stable=name)


def describe_wait(progress: Progress) -> str:
    """Return what a later model waits for, or ""."""
    if progress.shortcut or not progress.next_stable or progress.phase != "Progressing":
        return ""
    return f"revision {progress.next_stable}, whose model was accepted before this one, to serve"


def _is_serving(scope: ServiceScope, component: str, revision: str) -> bool:
    service = scope.reader.get(
        scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    )
    targets = list_items(get_mapping(service, "status"), "traffic")
    share = sum(
        item.get("percent") or 0 for item in targets if item.get("revisionName") == revision
    )
    return share == FULL_PERCENT and restored_revisions.get_stable(scope, component) == revision
