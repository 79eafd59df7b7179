"""Use a directory of manifests as the base of a comparison, in place of a cluster.

Such a directory usually has no generated routes, so they are added as a cluster would have created
them. Routes already in the directory are kept, and unowned ones are adopted by the service that
would generate them. Objects exported from a cluster (with a UID or status) are not changed.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime

from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.core.ports import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.world import World
from ingressctl.plan import registry
from ingressctl.plan.manifests import overlay
from ingressctl.plan.simulate import admission_review, engine
from ingressctl.plan.simulate.sync_and_prune import is_routing

NOT_OWNED_CODE = "IC5101"


def add_generated_routes(
    base: World,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    written: Iterable[Raw] = (),
    whole: bool = False,
) -> World:
    """Return the base with the routes that its services would have.

    `written` holds the objects that will be overlaid. Only the services among them are reconciled,
    unless `whole` is set or `written` includes an object that any service may read. Such objects,
    for example a ConfigMap, are also used if the base lacks them.
    """
    inputs = {ref_of(obj): obj for obj in written}
    owners = _select_services(base, inputs, whole=whole)
    if not owners:
        return base
    others = [obj for ref, obj in inputs.items() if not _is_source(ref) and base.get(ref) is None]
    stored = [
        admission_review.review(obj, old=None, world=base, settings=settings).stored
        for obj in (base.get(ref) for ref in owners)
        if obj is not None
    ]
    world = base.overlay((*stored, *others))
    settings = replace(settings, fresh=owners)
    simulation = engine.run(world, settings, now=now, providers=providers, only=owners)
    adopted = tuple(_adopt_routes(simulation, base))
    kinds = registry.list_routing_kinds(providers)
    generated = (
        obj for obj in simulation.world if base.get(ref_of(obj)) is None and is_routing(obj, kinds)
    )
    return base.overlay((*adopted, *(obj for obj in generated if ref_of(obj) not in inputs)))


def _select_services(base: World, written: Mapping[Ref, Raw], *, whole: bool) -> frozenset[Ref]:
    """Return the services to reconcile, excluding those exported from a cluster."""
    include_all = whole or any(not _is_source(ref) for ref in written)
    return frozenset(
        ref_of(obj)
        for kind in engine.SOURCES
        for obj in base.list(kind)
        if not overlay.is_live(obj) and (include_all or ref_of(obj) in written)
    )


def _is_source(ref: Ref) -> bool:
    return (ref.group, ref.kind) in engine.SOURCES


def _adopt_routes(simulation: engine.Simulation, base: World) -> Iterable[Raw]:
    """Yield unowned routes with a reference to the service that would generate them."""
    for result in simulation.steps:
        for finding in result.findings:
            obj = base.get(finding.refs[0]) if finding.code == NOT_OWNED_CODE else None
            if obj is None or overlay.is_live(obj) or _has_owner(obj):
                continue
            owner = owner_of(simulation.world.get(result.ref) or {})
            yield {**obj, "metadata": {**obj["metadata"], "ownerReferences": [owner.reference()]}}


def _has_owner(obj: Raw) -> bool:
    return bool((obj.get("metadata") or {}).get("ownerReferences"))
