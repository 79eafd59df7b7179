"""What has left the spec keeps its traffic until the predictor can take it (Q36).

A canary is promoted in place (the predictor becomes what it is, and rolls) or by name (the
predictor takes its Deployment over, which grows while the former predictor serves). Either way
the spec has forgotten its share, so status.canaryStatuses remembers it, for the next controller
too. A canary that has handed over stands there as not ready until its Deployment is gone: so it
never gets traffic back, and is not taken for a former predictor.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from ingressctl.api.inferenceservices import Canary, Component
from ingressctl.api.refs import Raw, Ref, labels_of, owner_of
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


def reconcile(scope: Scope, made: Made, now: datetime) -> None:
    """Tell draft and `made` what still serves. For a service that has or had canaries."""
    ours = "workloads" in scope.reads.settings.write
    if not (ours and scope.is_standard and scope.reads.differs("Q36")):
        return
    removed = [_as_routed(scope, one) for one in _removed(scope)]
    if made.faults:  # routes stay as they are, and so must what is known of them
        _tell(scope, [(one, _was_ready(scope, one)) for one in removed])
        return
    service, draft = scope.service, scope.draft
    promoted = [one for one in removed if one.predictor.name == service.spec.predictor.name]
    if not _takes_over(scope, made, promoted=bool(promoted)):
        draft.former = _former(scope, made)
    told = [(one, observing.canary_ready(scope, one)) for one in promoted if draft.former]
    going = [one for one in removed if _ref(scope, service.canary_name(one)) in made.gone]
    waits = bool(going) and not _has_enough(scope, made, now)
    for one in going:
        stays = waits and _was_ready(scope, one) and _serves(scope, service.canary_name(one))
        told.append((one if stays else replace(one, trafficPercent=0), stays))
    _tell(scope, told)
    draft.leaving = tuple(one for one, ready in told if ready)
    made.serving = tuple(filter(None, (draft.former, *map(service.canary_name, draft.leaving))))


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


def _former(scope: Scope, made: Made) -> str:
    """The name that the predictor had before, if that still serves. Of several the youngest:
    older ones only wait for their last streams."""
    canaries = set(map(scope.service.canary_name, _removed(scope)))
    names = {ref.name for ref in made.gone if ref[:2] == DEPLOYMENT} - canaries
    found = [
        (owner_of(obj).created, name)
        for name in names
        if labels_of(obj := _stored(scope, name)).get(COMPONENT_LABEL) == "predictor"
        if _serves(scope, name)
    ]
    return max(found)[1] if found else ""


def _serves(scope: Scope, name: str) -> bool:
    """Nobody makes the Service of what has left the spec again, so that has to be there too."""
    return (
        _count(_stored(scope, name), "availableReplicas") > 0
        and scope.reads.exists(Ref("", "Service", scope.service.namespace, name))
        and not observing.is_ending(scope, name)
    )


def _takes_over(scope: Scope, made: Made, *, promoted: bool) -> bool:
    """Whether a predictor of a new name can do without the former one. A `promoted` canary is
    ready from the start, so there the pods are counted."""
    ready = readiness.ready("predictor", scope.draft.conditions)
    return ready and (not promoted or _new_pods(scope, made) >= _size(scope, made))


def _has_enough(scope: Scope, made: Made, now: datetime) -> bool:
    """Whether the predictor can do without canaries: with three quarters of its pods, as in any
    rolling update, or with those that it has got in time."""
    since = conditions.waiting_since(scope.service.status)
    is_late = since is not None and now - since >= PATIENCE
    return _new_pods(scope, made) >= (1 if is_late else max(_size(scope, made) * 3 // 4, 1))


def _new_pods(scope: Scope, made: Made) -> int:
    """The predictor's available pods; none count while one of an older template may be left."""
    name = scope.service.object_name("predictor")
    stored = _stored(scope, name)
    wanted = next((one.body for one in made.children if one.ref == _ref(scope, name)), None)
    if not stored or wanted is None:
        return 0
    is_rolled = (
        templates.same_spec(wanted["spec"], stored.get("spec") or {})
        and not managed.owns_more(stored, wanted)
        and _count(stored, "observedGeneration") >= int(stored["metadata"].get("generation") or 0)
        and _count(stored, "replicas") <= _count(stored, "updatedReplicas")
    )
    return _count(stored, "availableReplicas") if is_rolled else 0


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
