"""Predict a change once, and record which objects it edits and which owners it affects."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime

from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Ref, controller_of, uid_of
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.plan.manifests import ownership
from ingressctl.plan.manifests.overlay import InputObject, Overlay
from ingressctl.plan.preview import descendants, diff
from ingressctl.plan.preview.diff import Change
from ingressctl.plan.simulate import dry_run, engine
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.simulate.prediction import Prediction
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.pipeline import ReconcileResult


class PredictedChange(Record):
    """The result of applying the inputs. Each part of a preview is a function of it."""

    written: Mapping[Ref, InputObject]
    """The inputs as their author wrote them, including those that admission rejects."""
    overlay: Overlay
    """The admitted inputs, with their defaults, over the base."""
    rejections: tuple[Finding, ...]
    warnings: tuple[Finding, ...]
    after: Simulation
    settings: Settings
    now: datetime
    providers: Mapping[str, Provider]
    routing_kinds: tuple[Kind, ...]
    everything: bool
    """Whether diffs include status, defaults and server metadata."""
    edits: Mapping[Ref, Change | None]
    """The change to each admitted input, or None if it stays as it is."""
    removals: Mapping[Ref, Change]
    moved_hosts: Mapping[Ref, frozenset[str]]
    """For each edited or deleted object, the hosts whose claims it changes."""
    steps: Mapping[Ref, ReconcileResult]
    steps_by_root: Mapping[Ref, Sequence[ReconcileResult]]
    """For each object that a user wrote, its reconcile and those of its descendants."""

    def list_steps(self, owners: Iterable[Ref]) -> list[ReconcileResult]:
        """Return the reconciles of these owners and their descendants."""
        return [step for owner in owners for step in self.steps_by_root.get(owner, ())]


def build(
    written: Overlay,
    predicted: Prediction,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    everything: bool,
) -> PredictedChange:
    """Compare the inputs of a prediction with their base."""
    admitted, after = predicted.overlay, predicted.simulation
    inputs = {item.ref: item for item in written.inputs}
    unchanged = () if everything else dry_run.list_known_reviews(written, settings)
    edits = {
        item.ref: None
        if item.ref in unchanged or item.ref in admitted.unread
        else _diff_input(item, admitted, settings, everything=everything)
        for item in admitted.inputs
    }
    deletions = _diff_deletions(written, everything=everything)
    touched = (*(ref for ref, change in edits.items() if change), *deletions)
    return PredictedChange(
        written=inputs,
        overlay=admitted,
        rejections=predicted.rejections,
        warnings=predicted.warnings,
        after=after,
        settings=settings,
        now=now,
        providers=providers,
        routing_kinds=registry.list_routing_kinds(providers),
        everything=everything,
        edits=edits,
        removals={
            ref: change
            for ref, change in deletions.items()
            if not _is_restored(ref, written, after)
        },
        moved_hosts={ref: _list_moved_hosts(ref, predicted, settings) for ref in sorted(touched)},
        steps={result.ref: result for result in after.steps},
        steps_by_root=descendants.group_steps(after, inputs, settings),
    )


def list_owners(change: PredictedChange) -> tuple[Ref, ...]:
    """Return the reconciled objects that are inputs or that read a changed input."""
    if change.overlay.base_platform:  # other controllers take over every object
        return tuple(change.steps_by_root)
    touched = _to_change_set(change.moved_hosts, change)
    return tuple(
        owner
        for owner, steps in change.steps_by_root.items()
        if owner in change.edits or any(step.has_read_any(touched) for step in steps)
    )


def list_causes(owner: Ref, change: PredictedChange) -> tuple[Ref, ...]:
    """Return the edited and deleted objects that an owner read."""
    steps = change.steps_by_root.get(owner) or (change.steps[owner],)
    candidates = ((ref, _to_change_set((ref,), change)) for ref in change.moved_hosts)
    return tuple(
        ref for ref, touched in candidates if any(step.has_read_any(touched) for step in steps)
    )


def get_sort_key(ref: Ref) -> tuple[str, str, str, str]:
    """Return an object's position in a preview."""
    return (ref.kind, ref.namespace, ref.name, ref.group)


def _to_change_set(refs: Iterable[Ref], change: PredictedChange) -> engine.ChangeSet:
    touched = engine.ChangeSet(refs)
    touched.hosts = frozenset().union(*(change.moved_hosts[ref] for ref in touched.refs))
    return touched


def _diff_input(
    item: InputObject, admitted: Overlay, settings: Settings, *, everything: bool
) -> Change | None:
    """Diff an input object, first defaulting a base object that came from a file."""
    before = item.before
    if before is not None and not uid_of(before):
        before = (
            admitted.get_deployed(before)
            or admission_review.review(
                before, old=None, snapshot=admitted.base, settings=settings
            ).stored
        )
    return diff.compare(item.ref, before, item.obj, everything=everything)


def _diff_deletions(written: Overlay, *, everything: bool) -> dict[Ref, Change]:
    """Diff the deleted objects, except those that are listed under their owner."""
    return {
        ref: change
        for ref in sorted(written.deleted, key=get_sort_key)
        if (obj := written.base.get(ref))
        and not controller_of(obj)
        and (change := diff.compare(ref, obj, None, everything=everything))
    }


def _is_restored(ref: Ref, written: Overlay, after: Simulation) -> bool:
    """Return whether the simulation recreated a generated object unchanged.

    One without an owner reference, such as a claim, is recreated if it is still needed.
    """
    return ref in written.generated and after.snapshot.get(ref) == written.base.get(ref)


def _list_moved_hosts(ref: Ref, predicted: Prediction, settings: Settings) -> frozenset[str]:
    """Return the hosts on which a changed object or its descendants have other claims."""
    before, after = predicted.overlay.base, predicted.simulation.snapshot
    related = {
        ref,
        *ownership.iter_descendants([ref], before),
        *ownership.iter_descendants([ref], after),
    }
    return engine.list_moved_hosts(frozenset(related), before, after, settings)
