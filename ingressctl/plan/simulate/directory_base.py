"""Use a directory of manifests as the base of a comparison, in place of a cluster.

Such a directory has no generated objects and no status, so both are added as a cluster would have
stored them. Routes already in the directory are kept, and unowned ones are adopted by the service
that would generate them. Objects exported from a cluster (with a UID or status) are not changed.

Revisions are numbered from 00001. A service with a `canaryTrafficPercent` below 100 is assumed to
have an earlier, stable revision, whose model is unknown.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref, controller_ref, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status.route_status import is_kserve_kind
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import overlay, ownership
from ingressctl.plan.manifests.overlay import BaseSimulation, Overlay
from ingressctl.plan.simulate import engine, restores, revision_history
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.diff.sync_and_prune import is_routing
from ingressctl.reconcile.resources.kind_names import REFERRING_KINDS
from ingressctl.sources import registry as source_registry

NOT_OWNED_CODE = codes.OBJECT_NOT_OWNED
_FOREIGN_CODES = (NOT_OWNED_CODE, codes.KSERVE_OVERWRITES_ROUTE)


def deploy_base(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    whole: bool,
    is_complete: bool = False,
    borrowed: Collection[Raw] = (),
) -> Overlay:
    """Add the base's routes and workloads, and overlay the inputs again.

    `is_complete` means that the base is an earlier version of the input. All its services are then
    reconciled. `borrowed` has the inputs that the base's services are assumed to run with.
    """
    base, inputs = overlaid.base, {item.ref: item.obj for item in overlaid.inputs}
    settings = overlaid.to_base_settings(settings)
    whole = whole or bool(overlaid.base_platform)
    simulation, record = _simulate(
        base.overlay(borrowed),
        inputs,
        settings,
        now,
        providers,
        whole=whole,
        is_complete=is_complete,
    )
    generated = _list_generated(simulation, base, inputs)
    canaries = frozenset(
        item.ref
        for item in overlaid.inputs
        if revision_history.needs_history(item.before, item.obj)
    )
    kinds = _list_route_kinds(simulation, providers)
    # The simulation never updates workloads that KServe manages, but it creates missing ones.
    outdated = frozenset(
        ref_of(obj)
        for obj in generated
        if "workloads" not in settings.write
        and not is_routing(obj, kinds)
        and _is_regenerated(controller_ref(obj), canaries, settings)
    )
    repeated = _list_repeated_dependents(overlaid, simulation)
    updated = {ref: simulation.snapshot.get(ref) for ref in repeated}
    deployed = _list_deployed(simulation, base, settings)
    base = base.overlay(
        (*_adopt_routes(simulation, base), *generated, *filter(None, updated.values()), *deployed),
        without=[ref for ref, obj in updated.items() if obj is None],
    )
    statuses = dict(_iter_statuses(record))
    base = base.overlay(_add_status(obj, statuses) for obj in filter(None, map(base.get, statuses)))
    overlaid = replace(
        overlaid,
        base=base,
        base_simulation=record,
        borrowed={ref_of(obj): obj for obj in borrowed} if simulation.steps else {},
        generated=frozenset(map(ref_of, generated)),
        outdated=outdated,
        simulated=frozenset(statuses).union(
            map(ref_of, generated if settings.replaces_serving else ())
        ),
    )
    return overlaid.with_inputs(
        replace(
            item, obj=_add_status(item.obj, statuses), before=_add_status(item.before, statuses)
        )
        if item.before and item.ref in statuses
        else item
        for item in overlaid.inputs
    )


def _iter_statuses(base: BaseSimulation) -> Iterator[tuple[Ref, Raw]]:
    """Yield the status of each admitted service and graph, as its controller would spell it."""
    controller = base.settings.controller
    for ref, review in base.reviews.items():
        status = get_mapping(base.end.get(ref), "status")
        if review.rejections or not (status and is_kserve_kind(review.stored)):
            continue
        if mode := modes.read_spelling(status):
            status = {**status, modes.STATUS_FIELD: modes.spell(mode, controller.lacking)}
        if not controller.has(Feature.RECORDED_MODE):
            status = omit_keys(status, modes.STATUS_FIELD)
        yield ref, status


def _add_status(obj: Raw, statuses: Mapping[Ref, Raw]) -> Raw:
    return obj if obj.get("status") else {**obj, "status": statuses[ref_of(obj)]}


def _list_repeated_dependents(overlaid: Overlay, simulation: engine.Simulation) -> list[Ref]:
    """Return the generated objects that both versions store beside the manifest of their owner.

    Such a copy may be outdated. Its owner updates or deletes it with or without the change.
    """
    owners = {step.ref for step in simulation.steps}
    return [
        item.ref
        for item in overlaid.inputs
        if item.obj == item.before and controller_ref(item.obj) in owners
    ]


def _list_deployed(
    simulation: engine.Simulation, base: Snapshot, settings: Settings
) -> Iterator[Raw]:
    """Yield the base's own Serving objects with their defaults and any simulated status."""
    if not settings.replaces_serving:  # or else the input's defaults would look like a new revision
        for stored in base.list(KNATIVE_SERVICE):
            if not (overlay.is_live(stored) or controller_ref(stored)):
                yield admission_review.review(
                    stored, old=None, snapshot=base, settings=settings
                ).stored
    for ref in (*(step.ref for step in simulation.steps), *sorted(settings.predicted)):
        obj = simulation.snapshot.get(ref) if simulation.start.get(ref) else None
        if obj and source_registry.is_serving(ref.group_kind, settings):
            yield {**obj, "metadata": {"generation": 1, **obj["metadata"]}}


def _is_regenerated(owner: Ref | None, canaries: frozenset[Ref], settings: Settings) -> bool:
    """Return whether an owner's workloads can be dropped without losing its revision history."""
    if not settings.replaces_serving or owner in settings.predicted:
        return owner not in canaries
    return owner is not None and not source_registry.is_serving(owner.group_kind, settings)


def _simulate(
    base: Snapshot,
    inputs: Mapping[Ref, Raw],
    settings: Settings,
    now: datetime,
    providers: Mapping[str, Provider],
    *,
    whole: bool,
    is_complete: bool,
) -> tuple[engine.Simulation, BaseSimulation]:
    sources = engine.select_sources(settings)
    owners = _select_services(base, inputs, sources, whole=whole or is_complete)
    stored = []
    reviews = {}
    for obj in filter(None, map(base.get, owners)):
        review = admission_review.review(obj, old=None, snapshot=base, settings=settings)
        reviews[ref_of(obj)] = review
        stored.append(review.stored)
    settings = replace(settings, fresh=owners)
    start = base.overlay(stored)
    result = engine.run(
        _deploy_stable_revisions(start, stored, settings, now, providers),
        settings,
        now=now,
        providers=providers,
        only=None if is_complete else owners,
    )
    record = BaseSimulation(result.start, result.snapshot, reviews, result.steps, settings, now)
    return result, record


def _deploy_stable_revisions(
    start: Snapshot,
    services: Iterable[Raw],
    settings: Settings,
    now: datetime,
    providers: Mapping[str, Provider],
) -> Snapshot:
    """Deploy the model that preceded each Knative canary, and give the service that history."""
    canaries = {ref_of(obj): obj for obj in services if any(revision_history.list_canaries(obj))}
    if not canaries:
        return start
    earlier = start.overlay(map(revision_history.build_predecessor, canaries.values()))
    only = frozenset(canaries)
    end = engine.run(earlier, settings, now=now, providers=providers, only=only).snapshot
    # Only a simulated Serving needs the earlier objects, to number the next revision.
    numbered = only - settings.predicted if settings.replaces_serving else ()
    kept = filter(None, map(end.get, ownership.iter_descendants(numbered, end)))
    inherited = (revision_history.inherit(obj, end.get(ref)) for ref, obj in canaries.items())
    return start.overlay((*kept, *inherited))


def _list_route_kinds(
    simulation: engine.Simulation, providers: Mapping[str, Provider]
) -> tuple[Kind, ...]:
    translated = {kind for step in simulation.steps for kind in step.outcome.route_kinds}
    return (*registry.list_routing_kinds(providers), *translated)


def _list_generated(
    simulation: engine.Simulation, base: Snapshot, inputs: Mapping[Ref, Raw]
) -> list[Raw]:
    return [
        obj
        for obj in simulation.snapshot
        if base.get(ref := ref_of(obj)) is None and ref not in inputs
    ]


def _select_services(
    base: Snapshot, written: Mapping[Ref, Raw], sources: Collection[Kind], *, whole: bool
) -> frozenset[Ref]:
    """Return the services to reconcile, excluding those exported from a cluster."""
    has_references = any(kind in sources and base.has_any(kind) for kind in REFERRING_KINDS)
    include_all = whole or has_references or any(ref.group_kind not in sources for ref in written)
    return frozenset(
        ref_of(obj)
        for kind in sources
        for obj in base.list(kind)
        if not overlay.is_live(obj) and (include_all or ref_of(obj) in written)
    )


def _adopt_routes(simulation: engine.Simulation, base: Snapshot) -> Iterable[Raw]:
    """Yield unowned routes with a reference to the service that would generate them."""
    for result in simulation.steps:
        for finding in result.findings:
            obj = base.get(finding.refs[0]) if finding.code in _FOREIGN_CODES else None
            if obj is None or overlay.is_live(obj) or obj["metadata"].get("ownerReferences"):
                continue
            yield restores.set_owner(obj, simulation.snapshot.get(result.ref) or {})
