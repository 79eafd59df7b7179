"""Let an accepted model become the stable revision, even if a later commit overtakes it.

An urgent fix or a revert in Knative mode gets all traffic once its revision is ready. If the next
model arrives before that, `latest` no longer names that revision, and the broken one would stay
stable. So the progress keeps the revision's name, and the next model waits at 0% until the revision
is stable and routed, or has failed. A model that changed together with its transformer gets no
such turn, because it must not serve alone. Nor does one that has too few pods for all traffic,
and asks for no more, as in an exchange.
"""

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.rollouts import pod_pools
from ingressctl.sources.kserve.rollouts.knative import revision_state, revision_upkeep
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision


def record(scope: ServiceScope, state: RolloutState) -> RolloutState:
    """Store the name of the revision that an accepted model is starting in."""
    progress, revision = state.progress, state.names["canary"]
    is_starting = progress.shortcut == "Accepted" and progress.phase == "Progressing"
    if scope.is_standard or not (is_starting and revision and scope.reader.snapshot.is_live):
        return state
    if not revision_state.read(scope, revision).is_resolved:
        return state  # a moved image tag could still make it another model
    return replace(state, progress=replace(progress, next_stable=revision))


def inherit(scope: ServiceScope, progress: Progress, stored: Progress | None) -> Progress:
    """Hold a new model back until an earlier accepted revision is ready, and make that stable."""
    if stored is None or not stored.next_stable:
        return progress
    if progress.shortcut and progress.phase == "Progressing":
        return progress  # the newest accepted model wins
    name, revision = stored.next_stable, revision_state.read(scope, stored.next_stable)
    is_obsolete = progress.phase == "Succeeded" or progress.canary != stored.canary
    if is_obsolete or revision.has_failed or _is_serving(scope, progress.canary, name):
        return replace(progress, next_stable="")
    is_short = _is_short(scope, stored, revision)
    if is_short and revision.ready_pods >= max(revision_upkeep.count_desired(revision.raw), 1):
        return replace(progress, next_stable="")
    if revision.is_routable and not is_short:
        restored_revisions.set_stable(scope, progress.canary, name)
    return replace(rollouts.hold(progress), next_stable=name)


def find_wait(progress: Progress) -> Wait | None:
    """Return the wait of a later model."""
    if progress.is_accepted or not progress.next_stable or progress.phase != "Progressing":
        return None
    subject = f"revision {progress.next_stable}, whose model was accepted before this one, to serve"
    return Wait(Reason.STABLE, subject)


def _is_short(scope: ServiceScope, stored: Progress, revision: Revision) -> bool:
    """Return whether the revision cannot carry all traffic, while the stable one still serves."""
    stable = revision_state.read(scope, restored_revisions.get_stable(scope, stored.canary))
    if not (stored.size and stable.has_ready_pod) or stable.name == revision.name:
        return False
    return revision.ready_pods < stored.size.needed - int(pod_pools.has_no_spare(scope))


def _is_serving(scope: ServiceScope, component: str, revision: str) -> bool:
    service = scope.reader.get(
        scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    )
    share = route_pins.sum_share(service or {}, revision)
    return share == FULL_PERCENT and restored_revisions.get_stable(scope, component) == revision
