"""Predict the state of a cluster after the inputs are applied. Every command starts from this.

The inputs are admitted, they and the objects that depend on them are reconciled, and the pods that
they start become ready. Everything else stays as it is stored.
"""

from collections.abc import Container, Iterator, Mapping, Set
from datetime import datetime

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Kind, Raw, Ref, controller_of, ref_of
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.manifests import ownership
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate import (
    dry_run,
    engine,
    gateway_reports,
    kserve_routes,
    openshift_ai,
    unreadable_inputs,
    workload_completion,
)
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources.kind_names import REFERRING_KINDS
from ingressctl.sources import registry


class Prediction(Record):
    """The admitted inputs, the findings of their admission, and the state that they lead to."""

    overlay: Overlay
    rejections: tuple[Finding, ...]
    warnings: tuple[Finding, ...]
    simulation: Simulation


def predict(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    whole: bool = False,
    within: frozenset[Ref] | None = None,
) -> Prediction:
    """Apply the overlay.

    `whole` also reconciles the objects that the inputs do not affect: all, or those `within`.
    """
    if "kserve_release" in overlaid.base_platform:
        previous = overlaid.base_platform["kserve_release"]
        settings = replace(settings, previous_kserve_release=previous)
    admitted, rejections, warnings = dry_run.admit(overlaid, settings)
    edited = _list_edited(overlaid, admitted)
    whole = whole or bool(overlaid.base_platform)
    only = within if whole else _select_sources(admitted, edited - overlaid.unread, settings)
    snapshot = admitted.add_base_defaults()
    if only == frozenset():
        simulation = Simulation(snapshot, (), 0, snapshot, now, providers)
    else:
        simulation = workload_completion.run(
            admitted, settings, now=now, providers=providers, only=only, snapshot=snapshot
        )
        simulation = kserve_routes.correct(
            simulation, admitted, settings, now=now, providers=providers
        )
        simulation = openshift_ai.update_routes(simulation, edited, admitted.base, settings)
        if not whole:  # `check` has one finding for all such services
            simulation = unreadable_inputs.keep_stored(simulation, admitted.base, settings)
    base = Reader(admitted.base, settings, providers=providers)
    simulation = gateway_reports.expire(simulation, edited, base)
    return Prediction(admitted, rejections, warnings, simulation)


def inspect(
    refs: frozenset[Ref], predicted: Simulation | None, reader: Reader, now: datetime
) -> Simulation:
    """Return a simulation of the reader's snapshot that has a step for each of these objects.

    The prediction's own steps are used where it has them, since reconciling its result again would
    describe a later state. A stored object is reconciled once, and its writes are not followed.
    """
    known = tuple(step for step in predicted.steps if step.ref in refs) if predicted else ()
    missing = refs - {step.ref for step in known}
    if predicted and not missing:
        return replace(predicted, steps=known)
    observed = engine.run(
        reader.snapshot,
        reader.settings,
        now=now,
        providers=reader.providers,
        only=missing,
        passes=1,
    )
    return replace(observed, steps=(*known, *observed.steps))


def list_own_steps(simulation: Simulation, inputs: Container[Ref]) -> tuple[ReconcileResult, ...]:
    """Return the steps of the inputs, and of the objects that are generated from them."""
    return tuple(
        step
        for step in simulation.steps
        if any(ref in inputs for ref in ownership.iter_owner_chain(step.ref, simulation.snapshot))
    )


def _list_edited(written: Overlay, admitted: Overlay) -> set[Ref]:
    """Return the admitted inputs that differ from the base, even without their defaults."""
    edited = {item.ref for item in written.inputs if item.obj != item.before}
    return edited.intersection(item.ref for item in admitted.inputs)


def _select_sources(
    admitted: Overlay, changed: Set[Ref], settings: Settings
) -> frozenset[Ref] | None:
    """Return the inputs, and the objects whose reconcile may read a changed one.

    A base of manifests has recorded its reads, and `base_reuse` skips those that are still valid.
    Return None, meaning all sources, if a non-source object changed, since any source may read
    it. The same applies after a deletion, which may release a host.
    """
    sources = engine.select_sources(settings)
    if admitted.deleted or any(ref.group_kind not in sources for ref in changed):
        return None
    selected = {item.ref for item in admitted.inputs}
    if changed:
        steps = admitted.base_simulation.steps if admitted.base_simulation else ()
        selected.update(step.ref for step in steps)
        selected.update(map(ref_of, _iter_referrers(changed, admitted.snapshot, sources)))
    return frozenset(selected)


def _iter_referrers(
    changed: Set[Ref], snapshot: Snapshot, simulated: Container[Kind]
) -> Iterator[Raw]:
    """Yield the stored objects that may refer to a changed one, as only a reconcile can show."""
    for kind, source in registry.BY_KIND.items():
        if source.inputs.refers_to_sources:  # a graph's URLs may lead to any namespace
            yield from snapshot.list(kind)
        elif kind in simulated and kind in REFERRING_KINDS:
            for namespace in {ref.namespace for ref in changed}:
                yield from (obj for obj in snapshot.list(kind, namespace) if not controller_of(obj))
