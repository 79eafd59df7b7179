"""Attribute each previewed change to the compatibility switches that cause it.

A switch causes a change if the change does not happen without it. The owners of changed objects are
simulated again with subsets of the switches to find a minimal set. Only the switches that their
reconcilers test are candidates. One change is bisected (QuickXplain, Junker 2004) and the result is
then tested on all other changes at once, so a thousand changes with the same cause cost two more
runs.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.compat.differences import TABLE, Compat
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.preview import diff
from ingressctl.plan.preview.diff import Change

SwitchIds = tuple[str, ...]
Simulate = Callable[[Compat, frozenset[Ref]], Snapshot]
"""Simulates the given owners under other switches and returns the resulting snapshot."""


class OwnedChange(Record):
    """A change and the owner whose reconcile causes it."""

    change: Change
    owner: Ref

    @property
    def ref(self) -> Ref:
        """The changed object."""
        return self.change.ref

    def is_reproduced_in(self, snapshot: Snapshot) -> bool:
        """Return whether `snapshot` contains the same creation, deletion or field changes."""
        obj = snapshot.get(self.ref)
        if self.change.action != "changed":
            return (obj is None) == (self.change.action == "removed")
        if obj is None:
            return False
        actual = _collect_new_values(self.change.before, replace(self.change, new=obj).after)
        desired = _collect_new_values(self.change.before, self.change.after)
        return all(path in actual and actual[path] == value for path, value in desired.items())


def _collect_new_values(before: Any, after: Any) -> Mapping[str, Any]:
    return {field.path: field.new for field in diff.compare_fields(before, after)}


def attribute(
    changed: tuple[OwnedChange, ...], compat: Compat, run: Simulate
) -> Mapping[Ref, SwitchIds]:
    """Map each changed object to the switches that cause its change, if any."""
    ids = tuple(row.id for row in TABLE if row.id in compat.on)
    if not changed or not ids:
        return {}
    search = _SwitchSearch(run)
    pending = search.find_unreproduced((), changed)
    if not pending:
        return {}
    consulted: set[str] = set()
    unexplained = {item.ref for item in search.find_unreproduced(ids, pending, consulted)}
    pending = tuple(item for item in pending if item.ref not in unexplained)
    ids = tuple(name for name in ids if name in consulted)
    found: dict[Ref, SwitchIds] = {}
    while pending and ids:
        sample = pending[0]
        causes = search.minimize((), ids, sample, known_to_fail=True)
        rest = search.find_unreproduced(causes, pending)
        solved = [item for item in pending if item not in rest] or [sample]
        found.update(search.find_required(causes, tuple(solved)))
        pending = tuple(item for item in pending if item.ref not in found)
    return found


class _SwitchSearch:
    """Searches for minimal sets of switches by repeating the simulation."""

    def __init__(self, run: Simulate) -> None:
        self._run = run

    def find_unreproduced(
        self, ids: SwitchIds, items: tuple[OwnedChange, ...], consulted: set[str] | None = None
    ) -> tuple[OwnedChange, ...]:
        """Return the changes that do not happen when only `ids` are enabled.

        The switches that the simulation tests are added to `consulted`.
        """
        compat = Compat(frozenset(ids), ",".join(("kserve", *(f"+{name}" for name in ids))))
        if consulted is not None:
            compat = compat.record_into(consulted)
        snapshot = self._run(compat, frozenset(item.owner for item in items))
        return tuple(item for item in items if not item.is_reproduced_in(snapshot))

    def minimize(
        self, base: SwitchIds, ids: SwitchIds, item: OwnedChange, *, known_to_fail: bool
    ) -> SwitchIds:
        """Return a minimal subset of `ids` that, with `base`, reproduces the change."""
        if not known_to_fail and not self.find_unreproduced(base, (item,)):
            return ()
        if len(ids) == 1:
            return ids
        middle = len(ids) // 2
        left, right = ids[:middle], ids[middle:]
        of_right = self.minimize((*base, *left), right, item, known_to_fail=False)
        of_left = self.minimize((*base, *of_right), left, item, known_to_fail=not of_right)
        return (*of_left, *of_right)

    def find_required(
        self, causes: SwitchIds, items: tuple[OwnedChange, ...]
    ) -> Mapping[Ref, SwitchIds]:
        """Return, for each change, the switches in `causes` that it requires."""
        if len(causes) == 1:
            return {item.ref: causes for item in items}
        found: dict[Ref, SwitchIds] = {item.ref: () for item in items}
        for cause in causes:
            others = tuple(other for other in causes if other != cause)
            for item in self.find_unreproduced(others, items):
                found[item.ref] = (*found[item.ref], cause)
        return {ref: ids or causes for ref, ids in found.items()}
