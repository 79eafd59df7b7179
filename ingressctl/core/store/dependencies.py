"""Map a changed object to the reconciles and derived values that depend on it.

Dependencies come from recorded lookups, so there are no hand-written watch mappings. A get depends
on its object, and a manifest lookup on all of it but the status. A list depends on the objects that
match it before or after a change, a ConfigMap lookup on one key, and a claim lookup on its host. A
check for any object of a kind depends on the first being created and the last being deleted.
Lookups that found nothing count too. One with a projection depends only on the results of that.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator

from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.lookups import (
    KindScope,
    Labels,
    Lookup,
)
from ingressctl.core.projections import Projection
from ingressctl.core.store.serialization import SerializedObject, is_status_update
from ingressctl.core.values import Value

Dependent = Hashable
"""The Ref of a reconciled object, or the key of a derived value."""

Selectors = dict[Labels, set[Labels]]
"""Label selectors by their first label, so that a change is compared with few of them."""


class ObjectChange(Value, frozen=True):
    """An object before and after a change. None means that it does not exist.

    `flipped` lists the scopes that gained their first object or lost their last. `called` has the
    targets of the calls that the change adds, edits or removes.
    """

    ref: Ref
    old: SerializedObject | None
    new: SerializedObject | None
    flipped: tuple[KindScope, ...] = ()
    called: frozenset[Ref] = frozenset()


class _ProjectedDependent(Value, frozen=True):
    """A dependent that has read an object or a list through a projection."""

    dependent: Dependent
    projection: Projection[object]


class DependencyTracker:
    """An index from lookups to their dependents. Not thread-safe."""

    def __init__(self) -> None:
        self._lookups: dict[Dependent, tuple[Lookup, ...]] = {}
        self._dependents: dict[str, dict[Hashable, dict[Dependent, None]]] = defaultdict(dict)
        """Keyed by a lookup's `what` and `key`. Keys without dependents are removed."""
        self._selectors: dict[KindScope, Selectors] = {}
        """The label selectors of the recorded list lookups."""

    def __len__(self) -> int:
        """Return the number of distinct lookups."""
        return sum(map(len, self._dependents.values()))

    def record(self, dependent: Dependent, lookups: Iterable[Lookup]) -> None:
        """Replace the lookups recorded for `dependent`."""
        new = tuple(lookups)
        if new == self._lookups.get(dependent):
            return
        self.forget(dependent)
        self._lookups[dependent] = new
        for lookup in new:
            dependents = self._dependents[lookup.what].setdefault(lookup.key, {})
            dependents[_build_entry(dependent, lookup)] = None
            if lookup.what == "list":
                selectors = self._selectors.setdefault(lookup.scope, {})
                selectors.setdefault(lookup.labels[:1], set()).add(lookup.labels)

    def forget(self, dependent: Dependent) -> None:
        """Remove the lookups recorded for `dependent`."""
        for lookup in self._lookups.pop(dependent, ()):
            dependents = self._dependents[lookup.what].get(lookup.key)
            if dependents is not None:
                dependents.pop(_build_entry(dependent, lookup), None)
                if not dependents:
                    self._remove_lookup(lookup)

    def find_affected(self, change: ObjectChange) -> set[Dependent]:
        """Return the dependents whose lookup results may differ after `change`."""
        found: set[Dependent] = set()
        for what, key in self._iter_affected_lookups(change):
            if entries := self._dependents[what].get(key):
                found.update(_select_affected(entries, change, ()))
        for scope in (change.ref[:3], (*change.ref.group_kind, None)):
            if selectors := self._selectors.get(scope):
                for labels in set(_iter_matching_selectors(selectors, change)):
                    entries = self._dependents["list"][scope, labels]
                    found.update(_select_affected(entries, change, labels))
        return found

    def find_host_dependents(self, hosts: Iterable[str]) -> set[Dependent]:
        """Return the dependents that looked up the claims on any of `hosts`."""
        dependents = self._dependents["claims"]
        return {dependent for host in hosts for dependent in dependents.get(host, ())}

    def _iter_affected_lookups(self, change: ObjectChange) -> Iterator[tuple[str, Hashable]]:
        """Yield `what` and `key` for each lookup that `change` affects, except lists."""
        ref = change.ref
        yield "get", ref
        if ref in self._dependents["manifest"] and not is_status_update(change.old, change.new):
            yield "manifest", ref
        if (change.old is None) != (change.new is None):
            yield "exists", ref
        for scope in change.flipped:
            yield "holds", (scope, ())
        for target in change.called:
            yield "callers", target
        for state in (change.old, change.new):
            if state is not None and state.controller is not None:
                yield "owned", state.controller
        if ref.group_kind == CONFIG_MAP:
            yield from (("config", (ref, key)) for key in _iter_changed_keys(change))

    def _remove_lookup(self, lookup: Lookup) -> None:
        del self._dependents[lookup.what][lookup.key]
        if lookup.what == "list":
            scope, first = lookup.scope, lookup.labels[:1]
            self._selectors[scope][first].discard(lookup.labels)
            if not self._selectors[scope][first]:
                del self._selectors[scope][first]
            if not self._selectors[scope]:
                del self._selectors[scope]


def _build_entry(dependent: Dependent, lookup: Lookup) -> Dependent:
    return _ProjectedDependent(dependent, lookup.projection) if lookup.projection else dependent


def _select_affected(
    entries: Iterable[Dependent], change: ObjectChange, labels: Labels
) -> Iterator[Dependent]:
    """Yield the dependents of one lookup, except those whose projection stays the same."""
    comparison = None
    for entry in entries:
        if not isinstance(entry, _ProjectedDependent):
            yield entry
            continue
        comparison = comparison or _ProjectionComparison(change, labels)
        if comparison.has_changed(entry.projection):
            yield entry.dependent


class _ProjectionComparison:
    """Compares the two versions of an object. A version without the `labels` counts as absent."""

    def __init__(self, change: ObjectChange, labels: Labels) -> None:
        versions = (state and state.decode() for state in (change.old, change.new))
        self._versions = [
            obj if obj and set(labels) <= labels_of(obj).items() else None for obj in versions
        ]
        self._results: dict[Projection[object], bool] = {}

    def has_changed(self, projection: Projection[object]) -> bool:
        if projection not in self._results:
            try:
                old, new = (obj and projection(obj) for obj in self._versions)
                self._results[projection] = old != new
            except Exception:  # the reconcile will fail in the same way, and report it
                self._results[projection] = True
        return self._results[projection]


def _iter_matching_selectors(selectors: Selectors, change: ObjectChange) -> Iterator[Labels]:
    """Yield the selectors that match the object before or after the change."""
    for state in filter(None, (change.old, change.new)):
        items = labels_of(state.decode()).items()
        for first in ((), *(((name, str(value)),) for name, value in items)):
            yield from (labels for labels in selectors.get(first, ()) if set(labels) <= items)


def _iter_changed_keys(change: ObjectChange) -> Iterator[str]:
    """Yield the ConfigMap data keys whose values changed."""
    before, after = _get_data(change.old), _get_data(change.new)
    return (key for key in {*before, *after} if before.get(key) != after.get(key))


def _get_data(state: SerializedObject | None) -> Raw:
    return {} if state is None else state.decode().get("data") or {}
