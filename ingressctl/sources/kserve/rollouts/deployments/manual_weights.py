"""Size the Standard-mode canaries whose weights come from the spec, as a plan's step is sized.

The canaries that have traffic form one pool beside the predictor. A canary that has left the spec,
or whose model a plan is to replace, counts with the weight 0, and keeps its pods meanwhile.
"""

from collections.abc import Callable, Sequence

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.inferenceservices import Canary, Component
from ingressctl.api.kserve.rollout_plans import Surge
from ingressctl.api.kserve.rollout_sizes import STOPPED, Scale, Size
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import control_annotations, waits
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.results.outcome import Child, Outcome
from ingressctl.core.status import stored_routes, workload_progress
from ingressctl.core.values import Value
from ingressctl.rollouts import room
from ingressctl.rollouts.pools import Pool, RolloutCapacity, Sizing, count_part, divide_up
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import (
    canary_updates,
    promotions,
)
from ingressctl.sources.kserve.rollouts import manual_steps, model_identity, pod_pools, target
from ingressctl.sources.kserve.rollouts.deployments import sizes

Build = Callable[[ServiceScope], Outcome]


class _Member(Value, frozen=True):
    name: str
    deployment: str
    weight: int
    served: int
    pool: Pool
    minimum: int = 0
    """Its own `minReplicas`."""
    is_leaving: bool = False
    kept: int = 0
    """The share that it keeps while its further pods start."""

    @property
    def part(self) -> int:
        """The percentage for which it needs pods."""
        return max(self.weight, self.served)


def reconcile(
    scope: ServiceScope, build: Build, stored: Progress | None, aborted: Progress | None
) -> tuple[Outcome, Progress | None] | None:
    """Return the outcome and the progress to store, or None if no canary needs a size."""
    if not _can_size(scope, stored):
        return None
    listed = [_observe(scope, canary) for canary in scope.service.canaries]
    members = [item for item in (*listed, *_list_removed(scope)) if item.part]
    last = [item for item in (stored, aborted) if item and _is_tested(scope, item)]
    members = members or [item for item in listed if last and item.name == last[0].canary]
    idle = [item for item in listed if item not in members]
    if members:
        return _size(scope, build, stored, members, idle)
    _yield_room(scope, sizes.read_deployment(scope, scope.service.object_name("predictor")), idle)
    return None


def drain(
    scope: ServiceScope, build: Build, stored: Progress | None, canary: str
) -> tuple[Outcome, Progress] | None:
    """Return the traffic of a plan's earlier canary, if the predictor cannot carry it all yet."""
    if not (stored and stored.share and _can_size(scope, stored)) or stored.is_idle:
        return None
    members = [item for item in _list_removed(scope) if item.name == stored.canary]
    if canary == stored.canary and not _is_tested(scope, stored):
        member = _observe(scope, Canary(0, Component(name=canary)))
        members = [] if _is_promoted(scope, member) else [replace(member, is_leaving=True)]
    if not (members and members[0].served) or (
        stored.phase == "RolledBack" and not stored.is_gradual
    ):
        return None
    is_idle = stored.is_complete and members[0].served == FULL_PERCENT
    is_outdated = is_idle and _has_outdated_predictor(scope, build)
    split, sizing = _decide(scope, stored, members, is_outdated=is_outdated)
    if is_outdated and room.must_stop(pod_pools.promote(split, split.canary, split.stable)):
        sizing = replace(sizing, stable=STOPPED)  # its rolling update would keep the old pod
    has_begun = stored.size is not None and stored.size.leaving
    if not ((sizing.share or has_begun) and sizing.size):
        return None
    if canary not in ("", stored.canary):  # it cannot start before the earlier rollout has ended
        sizes.scale_canary(scope, canary, STOPPED, 0, 0)
        scope = replace(scope, service=target.with_weight(scope.service, scope.mode, canary, 0))
    size = replace(sizing.size, leaving=stored.canary)
    served = max(sizing.share, members[0].served)  # the route does not have a lower share yet
    return _build(scope, build, members, sizing), replace(stored, size=size, served=served)


def _has_outdated_predictor(scope: ServiceScope, build: Build) -> bool:
    """Return whether the predictor has pods that are being replaced, and that no caller needs."""
    ref = scope.build_ref(DEPLOYMENT, scope.service.object_name("predictor"))
    stored = scope.get_deployment(ref.name)
    is_bypassed = split_bypass.is_bypassed(scope.service, scope.reader)
    if is_bypassed or not workload_progress.count_pods(stored):
        return False
    trial = build(replace(scope, draft=StatusDraft.of(scope.service, scope.reader)))
    desired = next((child.body for child in trial.children if child.ref == ref), None)
    if desired and not workloads.has_desired_template(stored, desired):
        return True
    return not workload_progress.is_rolled_out(stored)


def _can_size(scope: ServiceScope, stored: Progress | None) -> bool:
    """Return whether canaries may be resized.

    Promotions and the exchange of a service's only pod set their own sizes.
    """
    service, size = scope.service, stored.size if stored else None
    if not (scope.is_standard and canaries.is_sized(service, scope.reader)) or service.stopped:
        return False
    if control_annotations.is_external(service.raw) or not pod_pools.can_scale(scope):
        return False
    if size and (size.is_stable_stopped or size.is_stable_restarting):
        return False
    candidates = [stored] if stored else map(manual_steps.build_idle, scope.stored_canaries)
    return not any(sizes.is_handing_over(scope, item) for item in candidates)


def _is_tested(scope: ServiceScope, progress: Progress) -> bool:
    """Return whether the spec still has the model that a progress is about."""
    return progress.own_spec == model_identity.hash_own_spec(scope, progress.canary)


def _observe(scope: ServiceScope, canary: Canary) -> _Member:
    deployment = scope.service.canary_name(canary)
    pool = sizes.read_deployment(scope, deployment)
    served = canary_updates.get_current_weight(scope, canary) if pool.ready else 0
    name, minimum = canary.predictor.name or "", canary.predictor.minReplicas or 0
    return _Member(name, deployment, canary.trafficPercent, served, pool, minimum)


def _list_removed(scope: ServiceScope) -> list[_Member]:
    """Return the canaries that have left the spec without a promotion."""
    service = scope.service
    kept = {service.spec.predictor.name, *(item.predictor.name for item in service.canaries)}
    names = (name for name, is_ready in scope.stored_canaries.items() if is_ready)
    removed = (
        _observe(scope, Canary(0, Component(name=name))) for name in names if name not in kept
    )
    return [replace(item, is_leaving=True) for item in removed if not _is_promoted(scope, item)]


def _is_promoted(scope: ServiceScope, member: _Member) -> bool:
    template = get_mapping(scope.get_deployment(member.deployment), "spec", "template")
    return promotions.has_model(template, scope.get_component_spec("predictor"))


def _size(
    scope: ServiceScope,
    build: Build,
    stored: Progress | None,
    members: Sequence[_Member],
    idle: Sequence[_Member],
) -> tuple[Outcome, Progress | None]:
    members = _hold_rising(members, stored.size.needed if stored and stored.size else 1)
    split, sizing = _decide(scope, stored, members)
    if sizing.size:
        is_adopted = _is_adopted(split, stored.size if stored else None, sizing)
        sizing = replace(sizing, size=replace(sizing.size, is_adopted=is_adopted))
    if sizing.size and sizing.size.is_adopted:
        members = [replace(item, kept=min(item.served, item.weight)) for item in members]
    _yield_room(scope, split.canary if split.canary.lacks_room else split.stable, idle)
    name = max(members, key=lambda item: item.part).name
    kept = manual_steps.record(name, split, sizing)
    own_spec = model_identity.hash_own_spec(scope, name)
    return _build(scope, build, members, sizing), kept and replace(kept, own_spec=own_spec)


def _is_adopted(split: RolloutCapacity, before: Size | None, sizing: Sizing) -> bool:
    """Return whether to keep a share that was served before sizing began.

    An upgrade or a takeover lowers no share, unless the canary lacks room or loses a pod.
    """
    if sizing.share >= min(split.served, split.weight) or split.canary.shortage:
        return False
    return before is None or (before.is_adopted and split.canary.ready >= before.ready)


def _hold_rising(members: Sequence[_Member], needed: int) -> Sequence[_Member]:
    """Limit rising weights to what each canary's pods can carry, while another's share falls."""
    if needed == 1 or all(item.served <= item.weight for item in members):
        return members
    limits = (max(item.served, _count_carried(item, needed)) for item in members)
    pairs = zip(members, limits, strict=True)
    return [replace(item, weight=min(item.weight, limit)) for item, limit in pairs]


def _count_carried(member: _Member, needed: int) -> int:
    return divide_up(member.pool.ready * FULL_PERCENT, needed)


def _decide(
    scope: ServiceScope,
    stored: Progress | None,
    members: Sequence[_Member],
    *,
    is_outdated: bool = False,
) -> tuple[RolloutCapacity, Sizing]:
    weight, served = sum(item.weight for item in members), sum(item.served for item in members)
    routes = stored_routes.list_objects(scope.service.owner, scope.reader)
    is_moving = scope.now is not None and waits.wait_for_gateways(routes, scope.reader, scope.now)
    step, before = manual_steps.build(scope, stored, weight, served, is_moving=is_moving)
    pool = _join(members, before.size.needed if before.size else 1)
    split = sizes.build_split(scope, pool, step, before, *(item.deployment for item in members))
    if is_outdated:  # a share would go to the model that the canary has superseded
        split = replace(split, stable=replace(split.stable, ready=0))
    if _must_keep_predictor(scope, split):
        split = replace(split, max_surge=Surge("100%"))  # the predictor has more than its share
    return split, manual_steps.decide(scope, split, step, before)


def _must_keep_predictor(scope: ServiceScope, split: RolloutCapacity) -> bool:
    """Return whether the predictor must keep its size, because callers bypass the split.

    Callers move to the alias only while the service is ready, so their move cannot wait for a
    shrunken predictor to grow back.
    """
    service, reader = scope.service, scope.reader
    has_shrunk = split.served and split.stable.ready < split.stable.minimum
    if has_shrunk and split_bypass.is_moving(service, reader):
        return False
    return split_bypass.is_bypassed(service, reader)


def _join(members: Sequence[_Member], needed: int) -> Pool:
    """Combine the pods of several canaries into one pool.

    Each canary's size is rounded up, and falls late. So the one that is smallest for its share
    indicates the load.
    """
    pools, total = [item.pool for item in members], sum(item.part for item in members)
    shown = (divide_up(item.pool.desired * total, item.part) for item in members if item.part)
    rounded = count_part(needed, total) + len(members)
    minima = sum(max(item.minimum, 1) for item in members)
    return Pool(
        ready=sum(pool.ready for pool in pools),
        placed=sum(pool.placed for pool in pools),
        desired=min((*shown, sum(pool.desired for pool in pools))),
        floor=max(minima, rounded) if len(members) > 1 else minima,
        shortage=next((pool.shortage for pool in pools if pool.shortage), None),
        is_stopped=all(pool.is_stopped for pool in pools),
    )


def _yield_room(scope: ServiceScope, serving: Pool, idle: Sequence[_Member]) -> None:
    for item in idle if scope.now else ():
        split = RolloutCapacity(
            serving, item.pool, weight=0, served=0, is_open=True, is_wanted=False
        )
        if room.must_stop(split):
            sizes.scale_canary(scope, item.name, STOPPED, 0, 0)


def _build(
    scope: ServiceScope, build: Build, members: Sequence[_Member], sizing: Sizing
) -> Outcome:
    """Build the service with each canary's part of the pool's share and size."""
    sizes.scale_predictor(scope, sizing.stable)
    service, frozen = scope.service, set()
    for item, given in zip(members, _divide_share(members, sizing), strict=True):
        share = max(given, item.kept)
        is_listed = any(entry.predictor.name == item.name for entry in service.canaries)
        if not (is_listed or share):
            continue
        sizes.scale_canary(
            scope, item.name, _divide_scale(item, members, sizing), item.weight, share
        )
        entries = list_items(service.raw.get("spec"), "canary")
        if not is_listed:
            spec = {**service.raw["spec"], "canary": [*entries, {"predictor": {"name": item.name}}]}
            service = service.with_raw({**service.raw, "spec": spec})
        service = target.with_weight(service, scope.mode, item.name, share)
        frozen |= {item.deployment} if item.is_leaving else set()
    outcome = build(replace(scope, service=service))
    children = (
        _freeze(scope, child) if child.ref.name in frozen else child for child in outcome.children
    )
    return replace(outcome, children=tuple(children))


def _divide_share(members: Sequence[_Member], sizing: Sizing) -> list[int]:
    if len(members) == 1:
        return [sizing.share]
    excess = [item.part - item.weight for item in members]
    if (above := sizing.share - sum(item.weight for item in members)) > 0:
        pairs = zip(members, excess, strict=True)
        return [item.weight + divide_up(above * part, sum(excess)) for item, part in pairs]
    needed = sizing.size.needed if sizing.size else 1
    return [min(item.weight, _count_carried(item, needed) or item.weight) for item in members]


def _divide_scale(member: _Member, members: Sequence[_Member], sizing: Sizing) -> Scale | None:
    """Return one canary's part of the size of all canaries.

    Its own minimum applies unless capacity is short.
    """
    scale, total = sizing.canary, sum(item.part for item in members)
    if scale is None or scale == STOPPED:
        return scale
    pods = divide_up(scale.pods * member.part, total) if total else scale.pods
    is_making_room = scale.is_capped or (sizing.size and sizing.size.exchange_at)
    return scale._replace(pods=max(pods, 1 if is_making_room else member.minimum, 1))


def _freeze(scope: ServiceScope, child: Child) -> Child:
    """Keep a leaving canary's Service and template, which the spec no longer describes."""
    stored = scope.reader.get(child.ref)
    if stored is None or child.ref.group_kind not in (DEPLOYMENT, SERVICE):
        return replace(child, interim=None)
    if "replicas" in child.body["spec"]:
        stored = {**stored, "spec": {**stored["spec"], "replicas": child.body["spec"]["replicas"]}}
    return replace(child, interim=stored)
