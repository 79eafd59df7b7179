"""Report how far a traffic change has progressed."""

from collections.abc import Iterator, Sequence

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kinds import KNATIVE_SERVICE, VIRTUAL_SERVICE
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.inferenceservices import KIND, parse_lenient
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.refs import Raw, Ref, annotations_of, is_alias, ref_of
from ingressctl.core import control_annotations
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.route_format import Backend
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, stored_routes
from ingressctl.plan.describe import ready_state, traffic_splits, update_failures
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.traffic_splits import Share
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry

_UNSEEN = "waiting for the controller to see the latest edit"


def get_progress(obj: Raw, result: ReconcileResult | None, reader: Reader) -> Progress | None:
    """Return the progress of the current spec. The stored one may be for an earlier model."""
    source = registry.find_source(obj)
    served = source.commands.served_rollouts if source else None
    if served is None or rollouts.PLAN_ANNOTATION not in annotations_of(obj):
        return None
    stored = rollouts.read_progress(obj)
    progress = (rollouts.read_progress({"status": result.status}) if result else None) or stored
    if stored and stored.kserve:  # only the controller follows KServe's revisions
        service = served.read_service(obj, stored.canary, reader)
        latest = get_text(service, "status", "latestCreatedRevisionName")
        has_same_revision = stored.kserve.revision in ("", latest) or not latest
        if not (has_same_revision and rollout_pins.read_current_progress(obj, stored.canary)):
            share = 0 if stored.is_accepted else stored.share
            return Progress(
                stored.canary, "Progressing", 1, stored.steps, share, _UNSEEN, held=not share
            )
        progress = stored
    return progress and served.update(obj, progress, reader)


def format_progress(progress: Progress) -> str:
    """Format ``Progressing, step 2 of 3, blue at 50% (Serving): message``."""
    share = f"{progress.canary} at {progress.share}%"
    if progress.is_idle:
        return "none; the plan applies to the next model"
    if progress.is_reverted:
        return f"Succeeded: {progress.summary}"
    if progress.stage == "Bypassed":
        return f"Bypassed, {share}: {progress.message}"
    if progress.shortcut and progress.is_open and progress.size and progress.size.basis:
        # The stable revision may have the same model, and the table shows each revision's share.
        share = f"{progress.canary} at {progress.size.basis.served}%"
    if not progress.shortcut:  # an accepted model takes none of the plan's steps
        share = f"step {progress.step} of {progress.steps}, {share}"
    text = f"{progress.stage}, {share}"
    if progress.is_open:
        text = f"{progress.phase}, {share} ({progress.stage})"
    if progress.summary:
        text += f": {progress.summary}"
    earlier = progress.comparison
    if earlier and earlier.result == "Inconclusive" and earlier.summary not in text:
        text += f" (the last attempt was inconclusive: {earlier.summary})"
    return text


def is_acknowledged(obj: Raw, result: ReconcileResult, settings: Settings) -> bool:
    """Return whether the stored status shows that the controller has applied the weights."""
    if control_annotations.is_paused(obj):
        return False
    if settings.controller.shares_status:  # KServe writes canaryStatuses
        return True
    stored, computed = obj.get("status") or {}, result.status or {}
    return (stored.get("canaryStatuses") or []) == (computed.get("canaryStatuses") or [])


def list_pending(
    node: OwnerNode, shares: Sequence[Share], result: ReconcileResult | None
) -> Iterator[str]:
    """Yield the reasons why a ready service's traffic has not reached its final split."""
    obj = node.obj or {}
    stored = rollouts.read_progress(obj)
    if stored and stored.is_idle and stored.size and stored.size.waiting_for:
        yield f"waiting for {stored.size.waiting_for}"
    yield from compare_shares(obj, shares, result)
    yield from (f"the new {name} does not serve yet" for name in _list_late_followers(obj))
    bypassed = ready_state.get_condition(obj, conditions.CANARY_BYPASSED)
    if bypassed.reason == conditions.CALLERS_MOVING:
        yield bypassed.message
    yield from _compare_routes(node, result)
    idle = {share.backend for share in shares if share.desired == 0}
    desired = {child.ref: child.body for child in result.outcome.children} if result else {}
    for child in node.children:
        if child.obj is None:
            continue
        if child.ref.group_kind == DEPLOYMENT and child.ref.name not in idle and is_updating(child):
            yield f"{child.ref} is still replacing its pods"
        if child.ref.group_kind == KNATIVE_SERVICE and rollouts.read_progress(obj) is None:
            expected = _list_percents(desired.get(child.ref, child.obj))
            if expected != _list_percents(child.obj) or child.state.is_unready:
                yield f"{child.ref} does not have the new traffic split yet"
    settled = ready_state.get_condition(obj, conditions.TRAFFIC_SETTLED)
    if settled.is_unready:
        yield settled.text or "old backends are still draining"


def list_pending_at_alias(
    node: OwnerNode, result: ReconcileResult | None, settings: Settings
) -> Iterator[str]:
    """Yield what an alias beside KServe's routes has yet to do. No status reports on it."""
    if not (result and settings.of_alias_writer):
        return
    events = result.outcome.events
    yield from (event.message for event in events if event.reason == conditions.CALLERS_MOVING)

    def list_shares(route: Raw) -> set[tuple[Ref, int]]:
        backends = stored_routes.iter_object_backends([route], result.providers)
        # The API server gives a backend without a weight the weight 1.
        return {(item.service, 1 if item.weight is None else item.weight) for item in backends}

    stored = {child.ref: child.obj for child in node.children}
    for desired in result.output.objects:
        ref = ref_of(desired)
        is_own = ref.name == f"{node.ref.name}{ALIAS_SUFFIX}" and not is_alias(desired)
        if is_own and (route := stored.get(ref)) and list_shares(route) != list_shares(desired):
            yield f"{ref} does not have the new weights yet"


def _compare_routes(node: OwnerNode, result: ReconcileResult | None) -> Iterator[str]:
    """Yield how the stored routes lag behind what KServe has done while no controller ran.

    It may have deleted a canary, or moved a transformer to the alias, which lets more tags pass.
    Other differences do not count, because a controller of another release has them for good.
    """
    service = parse_lenient(node.obj) if node.obj and node.ref.group_kind == KIND else None
    if not (service and result):
        return

    def list_backends(route: Raw) -> list[Backend]:
        return list(stored_routes.iter_object_backends([route], result.providers))

    stored = {child.ref: child.obj for child in node.children}
    rules = (rule for route in result.outcome.routes for g in route.groups for rule in g.rules)
    has_tags = any(rule.tag for rule in rules)
    passes_tags = has_tags and traffic_splits.does_transformer_call_alias(service)
    for desired in result.output.objects:
        if not (route := stored.get(ref_of(desired))):
            continue
        actual, expected = list_backends(route), list_backends(desired)
        removed = {item.service for item in actual if item.weight}
        for ref in sorted(removed - {item.service for item in expected}):
            if ref.namespace == service.namespace and not stored.get(ref):
                yield f"{ref_of(route)} still sends traffic to {ref}"
        if passes_tags and len(actual) < len(expected):
            yield f"{ref_of(route)} does not serve every tag yet"


def _list_late_followers(obj: Raw) -> Iterator[str]:
    """Yield the transformers and explainers whose new revision does not serve yet.

    One with its own `canaryTrafficPercent` is skipped, because that revision is not meant to become
    stable.
    """
    progress = rollouts.read_progress(obj)
    for name, pin in progress.kserve.pins.items() if progress and progress.kserve else ():
        if pin.is_waiting and not rollout_holds.is_held(obj, name):
            yield name


def has_outdated_copy(node: OwnerNode) -> bool:
    """Return whether pinned Knative Services are ready, but KServe has not copied their status.

    It cannot while it is down, or while the namespace's quota is full. Under a quota that has
    always been full, it has not even published a URL, and only its route shows that there is one.
    """
    has_route = any(item.obj and item.ref.group_kind == VIRTUAL_SERVICE for item in node.children)
    services = [child for child in node.children if child.ref.group_kind == KNATIVE_SERVICE]
    pinned = [child.obj for child in services if child.obj and route_pins.get_stable(child.obj)]
    components = get_mapping(node.obj, "status", "components").values()
    copies = [list_items(component, "traffic") for component in components]
    return (
        (has_route or bool(get_text(node.obj, "status", "url")))
        and all(child.state.status == "True" for child in services)
        and any(list_items(obj.get("status"), "traffic") not in copies for obj in pinned)
    )


def is_routed(shares: Sequence[Share], result: ReconcileResult | None) -> bool:
    """Return whether a route carries the weights. A cluster-local service may have none."""
    if result is None or not all(share.role for share in shares):
        return True
    backends = (
        *stored_routes.iter_object_backends(result.output.objects, result.providers),
        *stored_routes.iter_route_backends(result.output.routes),
    )
    return any(backend.service.name == share.backend for backend in backends for share in shares)


def compare_shares(
    obj: Raw, shares: Sequence[Share], result: ReconcileResult | None
) -> Iterator[str]:
    """Yield how the served shares differ from the desired ones, if routes are to apply those."""
    if len(shares) <= 1 or control_annotations.is_external(obj) or not is_routed(shares, result):
        return
    for share in shares:
        if share.served is None:
            yield f"no accepted route has a weight for {share.variant} yet"
        elif share.desired is not None and round(share.served) != share.desired:
            yield f"{share.variant} has {share.served:g}% of the traffic, not {share.desired:g}%"


def is_updating(deployment: OwnerNode) -> bool:
    """Return whether a Deployment may still have pods of an earlier template."""
    return update_failures.has_old_pods(deployment) or deployment.state.reason == "StatusOutdated"


def _list_percents(knative_service: Raw) -> list[int]:
    traffic = (knative_service.get("spec") or {}).get("traffic") or ({"percent": 100},)
    return [target.get("percent") or 0 for target in traffic]
