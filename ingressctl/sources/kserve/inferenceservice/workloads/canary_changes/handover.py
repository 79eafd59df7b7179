"""Keep traffic on a promoted canary or renamed predictor until its successor is ready.

A canary is promoted in place (the predictor gets its spec and rolls out) or by name (the predictor
adopts its Deployment, which scales up while the former predictor serves). In both cases its
percentage is no longer in the spec, so status.canaryStatuses keeps it across controller restarts.
After the handover the canary is listed as not ready until its Deployment is deleted, so it neither
regains traffic nor is mistaken for a former predictor. A canary that is removed without a promotion
enters that state at once. A promoted canary that stays in the spec, perhaps with the next model,
keeps its pods and its weight in the same way.

After a promotion in place, the traffic moves when the predictor has no old pods, and three quarters
of its new ones. If it still lacks room after `HANDOVER_SECONDS`, `promotion_room` takes over. After
a promotion by name, the traffic moves when the predictor has all of its pods, or three quarters
after that time. If a rollout stalls, both versions keep serving.
"""

from collections.abc import Container, Iterable, Iterator
from datetime import datetime

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS, Canary, Component
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, kind_of, labels_of, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.route_format import has_service_reference
from ingressctl.core.source import scaling
from ingressctl.core.status import stored_routes, workload_progress
from ingressctl.extensions.second_hop import hop_usage
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.alias import stored_alias
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import workload_status
from ingressctl.sources.kserve.inferenceservice.workload import COMPONENT_LABEL
from ingressctl.sources.kserve.inferenceservice.workloads.callers import used_backends
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import (
    canary_updates,
    kserve_backends,
    promotion_room,
    promotions,
)


def find_former_predictor(scope: ServiceScope, result: ComponentsResult, now: datetime) -> str:
    """Return the previous predictor's name if it still has to serve, otherwise "".

    Of several, the newest is returned; older ones are only draining. `result` must contain the
    predictor and canaries, but not yet the transformer or explainer.
    """
    if not _is_enabled(scope):
        return ""
    found = [name for name in _list_former_predictors(scope, result) if _is_serving(scope, name)]
    if not found or _has_taken_over(scope) or _can_take_over(scope, result, now):
        return ""
    return max(found, key=lambda name: (owner_of(scope.get_deployment(name)).created, name))


def reconcile(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    """Record which stale workloads and hosts still serve. Call after building all components."""
    if not scope.is_standard and is_graceful(scope):
        result.children = [
            used_backends.keep_called_tags(scope, child, now) for child in result.children
        ]
    if not (result.deletes or scope.service.knows_canaries) or not is_graceful(scope):
        return
    if scope.is_standard:
        _update_removed_canaries(scope, result, now)
        _keep_promoted_canaries(scope, result, now)
    leaving = map(scope.service.canary_name, scope.draft.leaving)
    stale = (scope.reader.get(ref) for ref in result.deletes if ref not in result.stopped)
    called = used_backends.list_used(scope, filter(None, stale), now)
    result.serving = tuple(filter(None, (scope.draft.former, *leaving, *sorted(called))))


def is_graceful(scope: ServiceScope) -> bool:
    """Return whether ingressctl keeps old pods serving until new ones can take over."""
    manages_workloads = "workloads" in scope.reader.settings.write
    return manages_workloads and scope.reader.is_enabled(Switch.GRACEFUL_PROMOTION)


def list_stored_leaving_canaries(scope: ServiceScope) -> tuple[Canary, ...]:
    """Return the removed canaries that still serve, from the stored status alone."""
    predictor_name = scope.service.spec.predictor.name
    found = _list_removed_canaries(scope) if _is_enabled(scope) else ()
    return tuple(
        canary
        for canary in found
        if _was_ready(scope, canary) and canary.predictor.name != predictor_name
    )


def iter_predictor_names(objects: Iterable[Raw]) -> Iterator[str]:
    """Yield the names of the predictor and canary Deployments among `objects`."""
    for obj in objects:
        if kind_of(obj) == DEPLOYMENT and labels_of(obj).get(COMPONENT_LABEL) == "predictor":
            yield ref_of(obj).name


def _is_enabled(scope: ServiceScope) -> bool:
    return scope.is_standard and is_graceful(scope)


def _update_removed_canaries(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    """Decide which removed canaries keep their traffic."""
    removed = [_cap_to_routed_weight(scope, canary) for canary in _list_removed_canaries(scope)]
    if result.errors:  # routes are unchanged, so keep their canary statuses too
        _add_canary_statuses(scope, [(canary, _was_ready(scope, canary)) for canary in removed])
        return
    service, draft = scope.service, scope.draft
    promoted = [
        canary for canary in removed if canary.predictor.name == service.spec.predictor.name
    ]
    statuses = [
        (_outrun_update(scope, result, canary), workload_status.is_canary_ready(scope, canary))
        for canary in promoted
        if draft.former
    ]
    stale = [
        canary
        for canary in removed
        if scope.build_ref(DEPLOYMENT, service.canary_name(canary)) in result.deletes
    ]
    must_wait = bool(stale) and not _has_enough_pods(scope, result, now)
    for canary in stale:
        keeps_traffic = (
            must_wait
            and _was_ready(scope, canary)
            and _is_serving(scope, service.canary_name(canary))
            and _is_promoted(scope, result, canary)
        )
        weight = _make_room(scope, result, canary, now) if keeps_traffic else 0
        statuses.append((replace(canary, trafficPercent=weight), keeps_traffic))
    _add_canary_statuses(scope, statuses)
    draft.leaving = tuple(canary for canary, ready in statuses if ready)


def _make_room(scope: ServiceScope, result: ComponentsResult, canary: Canary, now: datetime) -> int:
    """Return a promoted canary's weight, which falls if the predictor needs its capacity."""
    # The timer runs only for objects that have left the spec.
    is_listed = any(item.predictor == canary.predictor for item in scope.service.canaries)
    is_late = is_listed or used_backends.has_timed_out(scope, now)
    if PLAN_ANNOTATION in scope.service.annotations or not is_late:
        return canary.trafficPercent
    name = scope.service.object_name("predictor")
    if not used_backends.lacks_room(scope, [scope.get_deployment(name)]):
        return canary.trafficPercent
    return promotion_room.exchange(scope, result, canary, _get_target_replicas(scope, result), now)


def _outrun_update(scope: ServiceScope, result: ComponentsResult, adopted: Canary) -> Canary:
    """Take traffic from a former predictor that is loading a model which the spec no longer has.

    The adopted canary gets what it can carry with one pod less than it is to have.
    """
    if not workload_progress.count_old_pods(scope.get_deployment(scope.draft.former)):
        return adopted
    pods = workload_progress.count_pods(scope.get_deployment(scope.service.canary_name(adopted)))
    carried = min(
        FULL_PERCENT * pods // max(_get_target_replicas(scope, result) - 1, 1), FULL_PERCENT
    )
    return replace(adopted, trafficPercent=max(adopted.trafficPercent, carried))


def _keep_promoted_canaries(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    """Keep a canary's traffic from the predictor's old pods while the predictor loads its model."""
    service = scope.service
    if not scope.reader.snapshot.is_live:
        return  # a preview shows the end of the handover
    for canary in service.canaries:
        name = service.canary_name(canary)
        current = canary_updates.get_current_weight(scope, canary)
        # A plan may roll the next model back, so any of the traffic may go to the predictor.
        has_plan = PLAN_ANNOTATION in service.annotations
        lowest_weight = 0 if has_plan else canary.trafficPercent
        if current <= lowest_weight or not _is_serving(scope, name):
            continue
        # A predictor that has shrunk is updated long before it has all its pods.
        is_edited = not has_plan or _is_updating(scope, result) or _is_replaced(scope, result, name)
        is_promoted = is_edited and _is_promoted(scope, result, canary)
        if is_promoted and not _has_enough_pods(scope, result, now):
            weight = _make_room(scope, result, replace(canary, trafficPercent=current), now)
            canary_updates.keep(scope, result, canary, weight)


def _is_updating(scope: ServiceScope, result: ComponentsResult) -> bool:
    """Return whether the predictor has yet to replace its pods, or to succeed a former one."""
    ref = scope.build_ref(DEPLOYMENT, scope.service.object_name("predictor"))
    stored, desired = scope.reader.get(ref), result.find_body(ref)
    if scope.draft.former or not (stored and desired and workload_progress.is_rolled_out(stored)):
        return True
    return not workloads.has_desired_template(stored, desired)


def _is_replaced(scope: ServiceScope, result: ComponentsResult, name: str) -> bool:
    """Return whether a canary has yet to get its next template."""
    desired = result.find_body(scope.build_ref(DEPLOYMENT, name))
    return bool(desired and not workloads.has_desired_template(scope.get_deployment(name), desired))


def _is_promoted(scope: ServiceScope, result: ComponentsResult, canary: Canary) -> bool:
    service = scope.service
    predictor = result.find_body(scope.build_ref(DEPLOYMENT, service.object_name("predictor")))
    stored = scope.get_deployment(service.canary_name(canary))
    return predictor is not None and promotions.is_promoted(
        stored, predictor, is_updating=_is_updating(scope, result)
    )


def _list_removed_canaries(scope: ServiceScope) -> list[Canary]:
    """Return the canaries that are in the stored status but not in the spec."""
    present = {canary.predictor.name for canary in scope.service.canaries}
    return [
        Canary(max(int(item.get("trafficPercent") or 0), 0), Component(name=item["name"]))
        for item in scope.service.status.get("canaryStatuses") or ()
        if item.get("name") and item["name"] not in present
    ]


def _cap_to_routed_weight(scope: ServiceScope, canary: Canary) -> Canary:
    """Cap the percentage at the route's weight. The status is only requested, and lags."""
    if hop_usage.list_forwarded(scope.service.raw, scope.reader):  # the weights are in Envoy
        return canary
    stored = stored_routes.get_weight(
        scope.service.owner, scope.service.canary_name(canary), scope.reader
    )
    if stored is None or stored >= canary.trafficPercent:
        return canary
    return replace(canary, trafficPercent=stored)


def _was_ready(scope: ServiceScope, canary: Canary) -> bool:
    return scope.stored_canaries[str(canary.predictor.name)]


def _add_canary_statuses(scope: ServiceScope, canaries: list[tuple[Canary, bool]]) -> None:
    """Append the canaries to canaryStatuses unless they are already listed."""
    for canary, ready in canaries:
        statuses = scope.draft.fields.get("canaryStatuses") or ()
        if all(item.get("name") != canary.predictor.name for item in statuses):
            new = workload_status.build_canary_status(canary, ready=ready)
            scope.draft.fields["canaryStatuses"] = [*statuses, new]


def _list_former_predictors(scope: ServiceScope, result: ComponentsResult) -> list[str]:
    """Return the stale predictor Deployments that were not canaries, and a demoted predictor.

    Undoing a promotion by name makes the predictor a canary again, while callers still use it.
    """
    removed = _list_removed_canaries(scope)
    others = {*result.kept, *map(scope.service.canary_name, removed)}
    decided = {*result.stopped, *(child.ref for child in result.children)}
    stale = iter_predictor_names(scope.reader.owned(scope.service.owner, but=decided))
    canaries = map(scope.service.canary_name, (*scope.service.canaries, *removed))
    current = scope.service.object_name("predictor")
    return [
        *(name for name in stale if name not in others),
        *(
            name
            for name in canaries
            if name != current and _is_called(scope, name, ("transformer",))
        ),
    ]


def _has_taken_over(scope: ServiceScope) -> bool:
    """Return whether callers already point at the new predictor, which is irreversible."""
    return _is_called(scope, scope.service.object_name("predictor"))


def _is_called(scope: ServiceScope, name: str, by: Container[str] = OPTIONAL_COMPONENTS) -> bool:
    """Return whether the service's address, or one of the components `by`, names a Service.

    A caller of the alias calls the predictor to which the routes lead.
    """
    address = str((scope.service.status.get("address") or {}).get("url")).partition("://")[2]
    components = (
        scope.service.object_name(item) for item, _ in scope.service.components if item in by
    )
    references = [address, *(scope.get_deployment(item).get("spec") for item in components)]
    if has_service_reference(references, stored_alias.get_ref(scope.service).name):
        references.append(kserve_backends.find_routed_predictor(scope))
    return has_service_reference(references, name)


def _is_serving(scope: ServiceScope, name: str) -> bool:
    """Check for available pods and a Service, which is not recreated for stale workloads."""
    return (
        workload_progress.count_pods(scope.get_deployment(name)) > 0
        and scope.reader.exists(scope.build_ref(SERVICE, name))
        and not workload_status.is_terminating(scope, name)
    )


def _can_take_over(scope: ServiceScope, result: ComponentsResult, now: datetime) -> bool:
    """Return whether a renamed predictor can replace the former one.

    A promoted canary is ready from the start, so its pods are counted: it needs all of them, or
    three quarters after the timeout.
    """
    ready = readiness.is_ready("predictor", scope.draft.conditions)
    if not ready or scope.service.spec.predictor.name not in scope.stored_canaries:
        return ready
    size = _get_target_replicas(scope, result)
    if used_backends.has_timed_out(scope, now):
        size = promotion_room.compute_min_available(size)
    return _count_updated_pods(scope, result, now) >= size


def _has_enough_pods(scope: ServiceScope, result: ComponentsResult, now: datetime) -> bool:
    """Return whether the predictor can take the removed canaries' traffic.

    It needs three quarters of its pods, and under a plan all of them until the timeout. There is no
    wait for one that is stopped or scaled to zero.
    """
    name = scope.service.object_name("predictor")
    if scope.build_ref(DEPLOYMENT, name) in result.stopped or _stays_at_zero(scope, result):
        return True
    target, is_late = _get_target_replicas(scope, result), used_backends.has_timed_out(scope, now)
    needs_all = PLAN_ANNOTATION in scope.service.annotations and not is_late
    needed = target if needs_all else promotion_room.compute_min_available(target)
    return _count_updated_pods(scope, result, now) >= needed


def _stays_at_zero(scope: ServiceScope, result: ComponentsResult) -> bool:
    """Return whether the predictor is scaled to zero and will stay so.

    One that a rollout has stopped starts again, unless its desired size is zero too.
    """
    name = scope.service.object_name("predictor")
    if scaling.get_min_replicas(scope.get_deployment(name)) != 0:
        return False
    if not rollouts.has_plan_or_state(scope.service.raw):
        return True
    desired = (child.body for child in result.children if child.ref.name == name)
    return any(scaling.get_min_replicas(obj) == 0 for obj in desired)


def _count_updated_pods(scope: ServiceScope, result: ComponentsResult, now: datetime) -> int:
    """Return the predictor's available pods, or 0 while old pods may remain."""
    name = scope.service.object_name("predictor")
    available = workload_progress.count_pods(scope.get_deployment(name))
    return available if _is_rolled_out(scope, result, name, now) else 0


def _is_rolled_out(scope: ServiceScope, result: ComponentsResult, name: str, now: datetime) -> bool:
    """Return whether a Deployment has the desired spec and no old pods.

    The spec check is skipped after the timeout, because a mutating webhook may prevent a match.
    """
    stored = scope.get_deployment(name)
    desired = result.find_body(scope.build_ref(DEPLOYMENT, name))
    if not stored or desired is None:
        return False
    has_spec = workloads.has_desired_spec(stored, desired) or used_backends.has_timed_out(
        scope, now
    )
    return has_spec and bool(stored.get("status")) and workload_progress.is_rolled_out(stored)


def _get_target_replicas(scope: ServiceScope, result: ComponentsResult) -> int:
    """Return the predictor's target size, which an autoscaler may not have applied yet."""
    name = scope.service.object_name("predictor")
    desired = (child.body for child in result.children if child.ref.name == name)
    return max(scaling.get_min_replicas(obj) or 1 for obj in (scope.get_deployment(name), *desired))
