"""Choose the changes that compatibility switches may explain, and simulate other switches."""

from collections.abc import Mapping
from functools import partial
from typing import Literal

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.compat.differences import Compat
from ingressctl.core.drift import managed_fields
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.preview import attribution
from ingressctl.plan.preview.attribution import SwitchIds
from ingressctl.plan.preview.diff import Change
from ingressctl.plan.preview.predicted_change import PredictedChange, list_causes
from ingressctl.plan.simulate import dry_run, workload_completion
from ingressctl.reconcile.resources.kind_names import REFERRING_KINDS

Switches = Literal["always", "takeover", "never"]
"""When to attribute changes to switches, which costs several simulations for each cause."""


def attribute(
    generated: Mapping[Ref, tuple[Change, ...]], change: PredictedChange, switches: Switches
) -> Mapping[Ref, SwitchIds]:
    """Attribute changes to switches, skipping new owners, which KServe never handled.

    Status and server metadata are not attributed.
    """
    if switches == "never":
        return {}
    diffs = [
        *((ref, edit) for ref, edit in change.edits.items() if edit),
        *((owner, item) for owner, items in generated.items() for item in items),
    ]
    owners = {
        owner
        for owner in dict(diffs)
        if change.overlay.base.get(owner)
        if switches == "always" or _is_taken_over(owner, generated.get(owner, ()), change)
    }
    candidates = tuple(
        attribution.OwnedChange(replace(item, everything=False), owner)
        for owner, item in diffs
        if owner in owners
    )
    return attribution.attribute(candidates, change.settings.compat, partial(_simulate, change))


def _is_taken_over(owner: Ref, diffs: tuple[Change, ...], change: PredictedChange) -> bool:
    """Return whether the changes may come from ingressctl replacing another controller.

    Either that controller wrote a changed object, or no edit explains why the objects change.
    """
    if any(managed_fields.is_written_by_others(item.old or {}) for item in diffs):
        return True
    return bool(diffs) and not (change.edits.get(owner) or list_causes(owner, change))


def _simulate(change: PredictedChange, compat: Compat, owners: frozenset[Ref]) -> Snapshot:
    """Admit and reconcile some objects under different compatibility switches."""
    settings = replace(change.settings, compat=compat)
    # A standalone Route labels the revisions of Configurations that do not read it.
    referrers = (ref for ref in change.steps_by_root if ref.group_kind in REFERRING_KINDS)
    only = _add_causes(owners.union(referrers), change)
    items = [change.written[ref] for ref in only if ref in change.written]
    snapshot = dry_run.readmit(items, change.overlay.add_base_defaults(), settings)
    return workload_completion.run(
        change.overlay,
        settings,
        now=change.now,
        providers=change.providers,
        only=only,
        snapshot=snapshot,
    ).snapshot


def _add_causes(owners: frozenset[Ref], change: PredictedChange) -> frozenset[Ref]:
    """Add the changed source objects that these owners read, transitively."""
    found = set(owners)
    pending = [owner for owner in owners if owner in change.steps]
    while pending:
        causes = list_causes(pending.pop(), change)
        read = [ref for ref in causes if ref in change.steps and ref not in found]
        found.update(read)
        pending += read
    return frozenset(found)
