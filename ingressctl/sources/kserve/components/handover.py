"""What has left the spec keeps its traffic until the predictor can take it (Q36).

A canary is promoted in place (the predictor becomes what it is, and rolls) or by name (the
predictor takes its Deployment over, which grows while the former predictor serves). Either way
the spec has forgotten its share, so status.canaryStatuses remembers it, for the next controller
too. A canary that has handed over stands there as not ready until its Deployment is gone: so it
never gets traffic back, and is not taken for a former predictor.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta

from ingressctl.api.inferenceservices import Canary, Component
from ingressctl.api.refs import Raw, Ref, labels_of, owner_of, ref_of
from ingressctl.core import conditions, managed, routed, templates
from ingressctl.core.kserve import autoscaling
from ingressctl.core.values import replace
from ingressctl.sources.kserve import readiness
from ingressctl.sources.kserve.components import observing
from ingressctl.sources.kserve.components.made import Made
from ingressctl.sources.kserve.components.observing import DEPLOYMENT
from ingressctl.sources.kserve.components.scope import Scope
from ingressctl.sources.kserve.components.workload import COMPONENT_LABEL

PATIENCE = timedelta(minutes=5)
"""How long a canary waits for the predictor to grow: it may itself hold the GPUs for that."""


def former(scope: Scope, made: Made, now: datetime) -> str:
    """The name that the predictor had before, while that serves in its place; else "". Of
    several the youngest: older ones only wait for their last streams.

    `made` has the predictor and its canaries, and not yet the components that call it.
    """
    service = scope.service
    if not (service.knows_canaries or service.components[1:]) or not _applies(scope):
        return ""  # routes that lead to nothing else simply stay until it is ready
    found = [name for name in _formers(scope, made) if _serves(scope, name)]
    if not found or _has_taken_over(scope) or _takes_over(scope, made, now):
        return ""
    return max(found, key=lambda name: (owner_of(_stored(scope, name)).created, name))


def reconcile(scope: Scope, made: Made, now: datetime) -> None:
    """Tell draft and `made` what still serves, once all components are made."""
    if not (made.gone or scope.service.knows_canaries) or not _applies(scope):
        return
    _canaries(scope, made, now)
    leaving = map(scope.service.canary_name, scope.draft.leaving)
    called = _formers(scope, made) if made.gone and _callers_roll(scope, made, now) else ()
    made.serving = tuple(filter(None, (scope.draft.former, *leaving, *called)))


def as_stored(scope: Scope) -> tuple[Canary, ...]:
    """The leaving canaries of a service of which nothing is made anew."""
    own = scope.service.spec.predictor.name
    found = _removed(scope) if _applies(scope) else ()
    return tuple(one for one in found if _was_ready(scope, one) and one.predictor.name != own)


def predictors(objects: Iterable[Raw]) -> Iterator[str]:
    """The names of those that are Deployments of a predictor or a canary."""
    for obj in objects:
        if ref_of(obj)[:2] == DEPLOYMENT and labels_of(obj).get(COMPONENT_LABEL) == "predictor":
            yield ref_of(obj).name


def _applies(scope: Scope) -> bool:
    ours = "workloads" in scope.reads.settings.write
    return ours and scope.is_standard and scope.reads.differs("Q36")


def _canaries(scope: Scope, made: Made, now: datetime) -> None:
    """Which of those that have left the spec keep their shares."""
    removed = [_as_routed(scope, one) for one in _removed(scope)]
    if made.faults:  # routes stay as they are, and so must what is known of them
        _tell(scope, [(one, _was_ready(scope, one)) for one in removed])
        return
    service, draft = scope.service, scope.draft
    promoted = [one for one in removed if one.predictor.name == service.spec.predictor.name]
    told = [(one, observing.canary_ready(scope, one)) for one in promoted if draft.former]
    going = [one for one in removed if _ref(scope, service.canary_name(one)) in made.gone]
    waits = bool(going) and not _has_enough(scope, made, now)
    for one in going:
        stays = waits and _was_ready(scope, one) and _serves(scope, service.canary_name(one))
        told.append((one if stays else replace(one, trafficPercent=0), stays))
    _tell(scope, told)
    draft.leaving = tuple(one for one, ready in told if ready)


def _removed(scope: Scope) -> list[Canary]:
    """The canaries that the stored status has and the spec has not."""
    present = {one.predictor.name for one in scope.service.canaries}
    return [
        Canary(max(int(item.get("trafficPercent") or 0), 0), Component(name=item["name"]))
        for item in scope.service.status.get("canaryStatuses") or ()
        if item.get("name") and item["name"] not in present
    ]


def _as_routed(scope: Scope, canary: Canary) -> Canary:
    """With no more than it has: the status tells what was asked for, and is written later."""
    stored = routed.weight(scope.service.owner, scope.service.canary_name(canary), scope.reads)
    if stored is None or stored >= canary.trafficPercent:
        return canary
    return replace(canary, trafficPercent=stored)


def _was_ready(scope: Scope, canary: Canary) -> bool:
    return scope.stored_canaries[str(canary.predictor.name)]


def _tell(scope: Scope, canaries: list[tuple[Canary, bool]]) -> None:
    """Add them to canaryStatuses, each as ready or not, unless they are there."""
    for canary, ready in canaries:
        told = scope.draft.fields.get("canaryStatuses") or ()
        if all(item.get("name") != canary.predictor.name for item in told):
            new = observing.canary_status(canary, ready=ready)
            scope.draft.fields["canaryStatuses"] = [*told, new]


def _formers(scope: Scope, made: Made) -> list[str]:
    """The names of predictors that are there, not wanted, and were no canaries."""
    others = {*made.kept, *map(scope.service.canary_name, _removed(scope))}
    decided = {*made.stopped, *(child.ref for child in made.children)}
    found = predictors(scope.reads.owned(scope.service.owner, but=decided))
    return [name for name in found if name not in others]


def _callers(scope: Scope) -> list[str]:
    """Transformer and explainer: their pods have the predictor's name as an argument."""
    return [scope.service.object_name(name) for name, _ in scope.service.components[1:]]


def _callers_roll(scope: Scope, made: Made, now: datetime) -> bool:
    running = (name for name in _callers(scope) if _count(_stored(scope, name), "replicas"))
    return not all(_is_rolled(scope, made, name, now) for name in running)


def _has_taken_over(scope: Scope) -> bool:
    """Whether callers have been sent to the present predictor: from there is no way back."""
    address = str((scope.service.status.get("address") or {}).get("url")).partition("://")[2]
    told = [address, *(_stored(scope, name).get("spec") for name in _callers(scope))]
    return routed.names_service(told, scope.service.object_name("predictor"))


def _serves(scope: Scope, name: str) -> bool:
    """Nobody makes the Service of what has left the spec again, so that has to be there too."""
    return (
        _count(_stored(scope, name), "availableReplicas") > 0
        and scope.reads.exists(Ref("", "Service", scope.service.namespace, name))
        and not observing.is_ending(scope, name)
    )


def _takes_over(scope: Scope, made: Made, now: datetime) -> bool:
    """Whether a predictor of a new name can do without the former one. A promoted canary is
    ready from the start, so there the pods are counted: all, or most once it is late."""
    ready = readiness.ready("predictor", scope.draft.conditions)
    if not ready or scope.service.spec.predictor.name not in scope.stored_canaries:
        return ready
    size = _size(scope, made)
    return _new_pods(scope, made, now) >= (_most(size) if _is_late(scope, now) else size)


def _has_enough(scope: Scope, made: Made, now: datetime) -> bool:
    """Whether the predictor can do without canaries: with most of its pods, or with those that
    it has got in time. One that is stopped or scaled to zero gets none by being waited for."""
    name = scope.service.object_name("predictor")
    if _ref(scope, name) in made.stopped or autoscaling.fewest_pods(_stored(scope, name)) == 0:
        return True
    return _new_pods(scope, made, now) >= (1 if _is_late(scope, now) else _most(_size(scope, made)))


def _most(pods: int) -> int:
    """Three quarters, as in any rolling update."""
    return max(pods * 3 // 4, 1)


def _is_late(scope: Scope, now: datetime) -> bool:
    since = conditions.waiting_since(scope.service.status)
    return since is not None and now - since >= PATIENCE


def _new_pods(scope: Scope, made: Made, now: datetime) -> int:
    """The predictor's available pods; none count while one of an older template may be left."""
    name = scope.service.object_name("predictor")
    available = _count(_stored(scope, name), "availableReplicas")
    return available if _is_rolled(scope, made, name, now) else 0


def _is_rolled(scope: Scope, made: Made, name: str, now: datetime) -> bool:
    """Whether a Deployment has no old pod. Once it is late its own word counts, for a webhook may
    see to it that it is never stored as it is wanted."""
    stored = _stored(scope, name)
    wanted = next((one.body for one in made.children if one.ref == _ref(scope, name)), None)
    if not stored or wanted is None:
        return False
    same = templates.same_spec(wanted["spec"], stored.get("spec") or {})
    return (
        ((same and not managed.owns_more(stored, wanted)) or _is_late(scope, now))
        and _count(stored, "observedGeneration") >= int(stored["metadata"].get("generation") or 0)
        and _count(stored, "replicas") <= _count(stored, "updatedReplicas")
    )


def _size(scope: Scope, made: Made) -> int:
    """The pods that the predictor is to have: an autoscaler tells its Deployment only later."""
    name = scope.service.object_name("predictor")
    wanted = (one.body for one in made.children if one.ref.name == name)
    return max(autoscaling.fewest_pods(obj) or 1 for obj in (_stored(scope, name), *wanted))


def _ref(scope: Scope, name: str) -> Ref:
    return Ref(*DEPLOYMENT, scope.service.namespace, name)


def _stored(scope: Scope, name: str) -> Raw:
    return scope.reads.get(_ref(scope, name)) or {}


def _count(deployment: Raw, field: str) -> int:
    return int((deployment.get("status") or {}).get(field) or 0)
