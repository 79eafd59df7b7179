"""Who looked at what: from a changed object to everybody who has to look again.

Exact to the lookup. A get answers to its object, a list to the objects that it holds or would
hold, a question whether there is any to the first and the last, a configuration key to its own
value, a claim to its host. What was looked for in vain counts like what was found. Nobody
keeps a list of "if this changes, look at those" (design.md section 1).
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator
from typing import Any

from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core.packing import Packed
from ingressctl.core.values import Value
from ingressctl.core.world import Lookup

Asker = Hashable
"""Whoever looked: the Ref of a reconciled object, or the key of something derived."""

Key = tuple[Any, ...]
Labels = tuple[tuple[str, str], ...]
Space = tuple[str, str, str | None]
"""(group, kind, namespace); None stands for every namespace."""


class Change(Value, frozen=True):
    """An object before and after: None where there is none. `flipped` are the spaces that
    have got their first object by it, or lost their last."""

    ref: Ref
    old: Packed | None
    new: Packed | None
    flipped: tuple[Space, ...] = ()


class Dependencies:
    """Lookups by what they ask for. Not for use from several threads."""

    def __init__(self) -> None:
        self._asked: dict[Asker, tuple[Lookup, ...]] = {}
        self._askers: dict[str, dict[Key, dict[Asker, None]]] = defaultdict(dict)
        """By `what` and `key` of a lookup. What nobody asks any more is not in it."""
        self._selections: dict[Space, set[Labels]] = {}
        """The labels that somebody lists by."""

    def __len__(self) -> int:
        """How many different things are asked for."""
        return sum(map(len, self._askers.values()))

    def learn(self, asker: Asker, lookups: Iterable[Lookup]) -> None:
        """From now on `asker` has looked at these, and at nothing else."""
        new = tuple(lookups)
        if new == self._asked.get(asker):
            return
        self.forget(asker)
        self._asked[asker] = new
        for lookup in new:
            self._askers[lookup.what].setdefault(lookup.key, {})[asker] = None
            if lookup.what == "list":
                self._selections.setdefault(lookup.key[:3], set()).add(lookup.key[3])

    def forget(self, asker: Asker) -> None:
        """`asker` is gone."""
        for lookup in self._asked.pop(asker, ()):
            askers = self._askers[lookup.what].get(lookup.key)
            if askers is not None:
                askers.pop(asker, None)
                if not askers:
                    self._unasked(lookup)

    def touched(self, change: Change) -> set[Asker]:
        """Everybody whose lookups may be answered differently after a change."""
        found: set[Asker] = set()
        for what, key in self._questions(change):
            found.update(self._askers[what].get(key, ()))
        return found

    def claimed(self, hosts: Iterable[str]) -> set[Asker]:
        """Everybody who asked who holds one of these hosts."""
        askers = self._askers["claims"]
        return {asker for host in hosts for asker in askers.get((host,), ())}

    def _questions(self, change: Change) -> Iterator[tuple[str, Key]]:
        """`what` and `key` of the lookups that a change answers."""
        ref = change.ref
        yield "get", ref
        if (change.old is None) != (change.new is None):
            yield "exists", ref
        for space in change.flipped:
            yield "holds", space
        for state in (change.old, change.new):
            if state is not None and state.controller is not None:
                yield "owned", state.controller
        for space in (ref[:3], (ref.group, ref.kind, None)):
            if space in self._selections:
                selections = _matching(self._selections[space], change)
                yield from (("list", (*space, labels)) for labels in selections)
        if ref[:2] == ("", "ConfigMap"):
            yield from (("config", (ref.namespace, ref.name, key)) for key in _changed_keys(change))

    def _unasked(self, lookup: Lookup) -> None:
        del self._askers[lookup.what][lookup.key]
        if lookup.what == "list":
            space = lookup.key[:3]
            self._selections[space].discard(lookup.key[3])
            if not self._selections[space]:
                del self._selections[space]


def _matching(selections: Iterable[Labels], change: Change) -> Iterator[Labels]:
    """The selections that hold the object, or held it."""
    carried = [labels_of(state.unpacked()).items() for state in (change.old, change.new) if state]
    for labels in selections:
        wanted = set(labels)
        if any(wanted <= items for items in carried):
            yield labels


def _changed_keys(change: Change) -> Iterator[str]:
    """Of the data of a ConfigMap."""
    before, after = _data(change.old), _data(change.new)
    return (key for key in {*before, *after} if before.get(key) != after.get(key))


def _data(state: Packed | None) -> Raw:
    return {} if state is None else state.unpacked().get("data") or {}
