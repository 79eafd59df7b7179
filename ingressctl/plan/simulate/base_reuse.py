"""Reconcile again only what a change can affect.

Files that serve as a baseline have already been simulated once. An owner keeps that result if it is
unchanged and each lookup of its reconcile still has the same answer, which is also how the
controller decides what to requeue. The answers are checked before the other owners are reconciled,
and again afterward, because those may write something that a kept owner has read.
"""

from collections.abc import Iterator, Mapping
from datetime import datetime
from itertools import takewhile

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import ownership
from ingressctl.plan.manifests.overlay import BaseSimulation
from ingressctl.plan.simulate import engine
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile.pipeline import ReconcileResult

MAX_ROUNDS = 6
"""If the effects of a change spread for longer, everything is simulated."""

StepsByRoot = Mapping[Ref, list[ReconcileResult]]
"""The steps of each object that a user wrote, with those of its descendants."""


def run(
    snapshot: Snapshot,
    settings: Settings,
    base: BaseSimulation | None,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    only: frozenset[Ref] | None,
) -> Simulation:
    """Return the result of `engine.run`, using the steps of `base` that are still valid."""
    kept = _select_unchanged(snapshot, settings, base, only) if base and base.now == now else {}
    for _ in range(MAX_ROUNDS):
        if not (base and kept):
            break
        # Start from the kept results, unless the change itself has outdated some.
        seeded = snapshot.overlay(_iter_results(kept, snapshot, base.end))
        if not (stale := _find_stale(kept, base, seeded)):
            steps = {step.ref: step for steps_of_root in kept.values() for step in steps_of_root}
            result = engine.run(
                seeded, settings, now=now, providers=providers, only=only, skip=steps
            )
            if result.start is not seeded or _has_name_conflict(result.steps):
                break  # the outcome of an adoption or a conflict depends on the order
            # The other owners may have written something that a kept one has read.
            if not (stale := _find_stale(kept, base, result.snapshot)):
                merged = _sort_steps((*result.steps, *steps.values()), snapshot, settings)
                return replace(result, steps=merged, start=snapshot)
        kept = {root: steps_of_root for root, steps_of_root in kept.items() if root not in stale}
    return engine.run(snapshot, settings, now=now, providers=providers, only=only)


def _select_unchanged(
    snapshot: Snapshot, settings: Settings, base: BaseSimulation, only: frozenset[Ref] | None
) -> StepsByRoot:
    """Return the steps of each root that is due to be reconciled just as it was in the base."""
    if not base.has_settings(settings) or _has_name_conflict(base.steps):
        return {}
    reconciled = {step.ref for step in base.steps}
    by_root: dict[Ref, list[ReconcileResult]] = {}
    for step in base.steps:
        *_, root = takewhile(
            reconciled.__contains__, ownership.iter_owner_chain(step.ref, base.end)
        )
        by_root.setdefault(root, []).append(step)
    return {
        root: steps_of_root
        for root, steps_of_root in by_root.items()
        if (only is None or root in only)
        and root in settings.fresh
        and root in base.settings.fresh
        and _is_same_manifest(_read_manifest(root, snapshot), _read_manifest(root, base.start))
    }


def _read_manifest(ref: Ref, snapshot: Snapshot) -> Raw | None:
    """Return an object without the status that the base's simulation gave it."""
    obj = snapshot.get(ref)
    return obj and omit_keys(obj, "status")


def _has_name_conflict(steps: tuple[ReconcileResult, ...]) -> bool:
    return any(step.blocked for step in steps)


def _is_same_manifest(new: Raw | None, old: Raw | None) -> bool:
    """Return whether two manifests are equal, apart from an added `generation: 1`.

    The simulated API server adds that to Knative's objects.
    """
    if new is None or old is None:
        return False
    return new == old or new == {**old, "metadata": {"generation": 1, **old["metadata"]}}


def _iter_results(kept: StepsByRoot, snapshot: Snapshot, end: Snapshot) -> Iterator[Raw]:
    """Yield each root with its status, and its descendants that the snapshot lacks."""
    for root in kept:
        if obj := end.get(root):
            yield {
                **obj,
                "metadata": {**(snapshot.get(root) or obj)["metadata"], **obj["metadata"]},
            }
    for ref in ownership.iter_descendants(kept, end):
        if snapshot.get(ref) is None and (obj := end.get(ref)):
            yield obj


def _find_stale(kept: StepsByRoot, base: BaseSimulation, current: Snapshot) -> set[Ref]:
    """Return the kept roots for which a lookup has another result in `current`."""
    old = base.end
    changed = {ref for ref, _ in old.items() if current.get(ref) is None}
    changed.update(
        ref
        for ref, obj in current.items()
        if (other := old.get(ref)) is not obj and not _is_same_manifest(obj, other)
    )
    changes = engine.ChangeSet.between(changed, old, current, base.settings)
    return {
        root
        for root, steps_of_root in kept.items()
        if any(step.ref in changed or step.ref in changes.owners for step in steps_of_root)
        or any(step.has_read_any(changes) for step in steps_of_root)
    }


def _sort_steps(
    steps: tuple[ReconcileResult, ...], start: Snapshot, settings: Settings
) -> tuple[ReconcileResult, ...]:
    """Restore the order of a full run: by kind and name, with the created objects last."""
    kinds = list(engine.select_sources(settings))
    return tuple(
        sorted(
            steps,
            key=lambda step: (not start.get(step.ref), kinds.index(step.ref.group_kind), step.ref),
        )
    )
