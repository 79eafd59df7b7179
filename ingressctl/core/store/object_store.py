"""A mutable snapshot that tracks a cluster and changes only between reconciles.

Each update returns the dependents to re-queue. Objects are stored as JSON bytes, which take about a
tenth of the memory of dictionaries and a few microseconds to decode.
"""

import bisect
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ingressctl.api.calls import DECLARING_KINDS, Call, CallIndex
from ingressctl.api.refs import Kind, Raw, Ref, labels_of
from ingressctl.core.lookups import KindScope, Lookup
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import (
    Claim,
    Claimant,
    Derivations,
    ObjectIndex,
    Reader,
    Snapshot,
    precedence,
)
from ingressctl.core.store import serialization
from ingressctl.core.store.dependencies import DependencyTracker, Dependent, ObjectChange
from ingressctl.core.store.label_index import LabelIndex
from ingressctl.core.store.serialization import SerializedObject, StoreItem

CLAIM_BATCH_SIZE = 256
"""Number of objects whose claims are recomputed during an update.

The rest wait for `refresh_claims`, because ten thousand would take seconds.
"""

MAX_DECODED_OBJECTS = 1024
"""Maximum size of the cache of decoded objects."""

MAX_CLAIM_MEMO_SIZE = 16
"""Memo size at which temporary caches are released while computing claims."""


class LazyObjectMap(Mapping[Ref, Raw]):
    """A mapping that stores serialized objects and decodes them on access.

    A decoded object outlives a reconcile only if the previous reconcile read it too. Freeing the
    rest lets later decodes reuse memory that is still in the CPU cache.
    """

    __slots__ = ("_before", "_kept", "_recent", "packed")

    def __init__(self) -> None:
        self.packed: dict[Ref, SerializedObject] = {}
        self._recent: dict[Ref, Raw] = {}
        self._kept: dict[Ref, Raw] = {}
        self._before: frozenset[Ref] = frozenset()

    def __getitem__(self, ref: Ref) -> Raw:
        found: Raw | None = self.get(ref)
        if found is None:
            raise KeyError(ref)
        return found

    def get(self, ref: Ref, default: Any = None) -> Any:
        """Return the decoded object, or `default`."""
        found = self._recent.get(ref)
        if found is not None:
            return found
        packed = self.packed.get(ref)
        if packed is None:
            return default
        if len(self._recent) >= MAX_DECODED_OBJECTS:
            self._recent.clear()
        found = self._recent[ref] = self._kept.get(ref) or packed.decode()
        return found

    def evict_decoded(self) -> None:
        """Evict all but the objects that both of the last two reconciles read."""
        before, self._before = self._before, frozenset(self._recent)
        self._kept = {ref: self._recent[ref] for ref in before & self._before}
        self._recent = {}

    def __contains__(self, ref: object) -> bool:
        return ref in self.packed

    def __iter__(self) -> Iterator[Ref]:
        return iter(self.packed)

    def __len__(self) -> int:
        return len(self.packed)

    def put(self, new: SerializedObject) -> None:
        """Store an object."""
        self.packed[new.ref] = new
        self._forget_decoded(new.ref)

    def drop(self, ref: Ref) -> None:
        """Remove an object if it exists."""
        self.packed.pop(ref, None)
        self._forget_decoded(ref)

    def _forget_decoded(self, ref: Ref) -> None:
        self._recent.pop(ref, None)
        self._kept.pop(ref, None)


class _DerivedKey(NamedTuple):
    """The dependent that represents a derived value."""

    key: Any


class _ClaimsKey(NamedTuple):
    """The dependent that represents one object's host claims."""

    ref: Ref


class _TrackedDerivations(Derivations):
    """A cache of derived values that records their dependencies."""

    def __init__(self, dependencies: DependencyTracker) -> None:
        super().__init__()
        self._dependencies = dependencies

    def __setitem__(self, key: Any, derivation: tuple[Any, Mapping[Lookup, None]]) -> None:
        super().__setitem__(key, derivation)
        self._dependencies.record(_DerivedKey(key), derivation[1])


class ObjectStore(Snapshot):
    """The last known state of a cluster's objects, with dependencies and host claims."""

    __slots__ = (
        "_calls",
        "_claimants",
        "_claiming",
        "_held",
        "_hosts",
        "_labels",
        "_live",
        "_pending",
        "_settings",
        "_stored",
        "dependencies",
    )

    def __init__(self, settings: Settings, claimants: tuple[Claimant, ...] = ()) -> None:
        self._stored = LazyObjectMap()
        self._live = MutableIndex()
        self._labels = LabelIndex()
        self._calls: CallIndex | None = None
        super().__init__(self._stored, self._live)
        self.dependencies = DependencyTracker()
        self.derivations = _TrackedDerivations(self.dependencies)
        self._settings = settings
        self._claimants = claimants
        self._claiming = frozenset(claimant.kind for claimant in claimants)
        self._held: dict[Ref, tuple[Claim, ...]] | None = None
        self._hosts: dict[str, tuple[Claim, ...]] = {}
        self._pending: dict[Ref, None] = {}

    def get_serialized(self, ref: Ref) -> SerializedObject | None:
        """Return an object without decoding it, or None."""
        return self._stored.packed.get(ref)

    def preload(self, new: SerializedObject) -> None:
        """Store an object without computing the affected dependents."""
        self._store(new)
        self._update_calls(new.ref)

    def _store(self, new: SerializedObject) -> None:
        old = self.get_serialized(new.ref)
        self._live.put(old, new)
        self._stored.put(new)
        if old is not None:
            self._labels.remove(old)
        self._labels.add(new)

    def list(
        self, kind: Kind, namespace: str | None = None, labels: Mapping[str, str] | None = None
    ) -> tuple[Raw, ...]:
        """Return the objects of a kind, sorted. The first label is indexed on its first use."""
        if not labels:
            return super().list(kind, namespace, labels)
        label, value = next(iter(labels.items()))
        if not self._labels.has_label(kind, label):
            stored = map(self._stored.packed.__getitem__, self.index.list_refs(kind, None))
            self._labels.add_label(kind, label, stored)
        found = (self._stored[ref] for ref in self._labels.find(kind, namespace, label, value))
        return tuple(obj for obj in found if labels.items() <= labels_of(obj).items())

    def list_calls_to(self, target: Ref) -> tuple[Call, ...]:
        """Return the calls of a target, from an index that is kept current after its first use."""
        self._calls = self._calls or self._index_calls()
        return self._calls.find(target)

    def _update_calls(self, ref: Ref) -> frozenset[Ref]:
        """Index the calls of a changed object, and return the targets of those that differ."""
        if self._calls is None or ref.group_kind not in DECLARING_KINDS:
            return frozenset()
        return frozenset(self._calls.put(ref, self.get(ref)))

    def release_caches(self) -> None:
        """Free the values that were decoded or memoized for the last reconcile only."""
        self.memo.clear()
        self._stored.evict_decoded()

    def apply_changes(self, changes: Iterable[tuple[Ref, StoreItem | None]]) -> set[Dependent]:
        """Store or delete (None) objects and return the dependents to re-queue."""
        affected: set[Dependent] = set()
        for ref, item in changes:
            new = None if item is None else serialization.serialize(item)
            affected |= self.dependencies.find_affected(self._put(ref, new))
            self._invalidate_claims(ref, new, affected)
        self.memo.clear()
        return self._propagate(affected)

    def schedule_claims(self) -> None:
        """Queue all claims for `refresh_claims`, so the first lookup need not compute them."""
        if self._held is None:
            self._held = {}
            for claimant in self._claimants:
                self._pending.update(dict.fromkeys(self.index.list_refs(claimant.kind, None)))

    @property
    def pending_claims(self) -> int:
        """The number of objects whose claims are out of date."""
        return len(self._pending)

    def refresh_claims(self, limit: int = CLAIM_BATCH_SIZE) -> set[Dependent]:
        """Recompute a batch of pending claims and return the affected dependents."""
        batch = [ref for ref, _ in zip(self._pending, range(limit), strict=False)]
        for ref in batch:
            del self._pending[ref]
        return self._update_claims(batch)

    def reconfigure(self, settings: Settings) -> None:
        """Switch to new settings and invalidate all claims and derived values."""
        self._settings = settings
        self._held = None
        self._hosts = {}
        self._pending = {}
        for key in tuple(self.derivations):
            del self.derivations[key]
            self.dependencies.forget(_DerivedKey(key))
        self.memo.clear()

    def record_lookups(self, dependent: Dependent, lookups: Iterable[Lookup]) -> None:
        """Record the lookups of a dependent's latest reconcile."""
        self.dependencies.record(dependent, lookups)

    def forget(self, dependent: Dependent) -> None:
        """Remove the lookups recorded for a dependent."""
        self.dependencies.forget(dependent)

    def get_owned_hosts(self, ref: Ref, published: Iterable[str]) -> frozenset[str]:
        """Return the claimed and `published` hosts that no other object wins.

        Only the claims computed so far are considered.
        """
        claimed = (claim.host for claim in (self._held or {}).get(ref, ()))
        return frozenset(
            host
            for host in (*published, *claimed)
            if host not in self._hosts or self._hosts[host][0].holder == ref
        )

    def claims(
        self, host: str, *, settings: Settings, claimants: tuple[Claimant, ...]
    ) -> tuple[Claim, ...]:
        """Return the claims on a host, from an incremental index if the settings match."""
        if settings is not self._settings or claimants is not self._claimants:
            return super().claims(host, settings=settings, claimants=claimants)
        if self._held is None:
            self.schedule_claims()
            while self._pending:
                self.refresh_claims()
        return self._hosts.get(host, ())

    def _put(self, ref: Ref, new: SerializedObject | None) -> ObjectChange:
        old = self.get_serialized(ref)
        flipped: tuple[KindScope, ...] = ()
        if new is not None:
            flipped = self._find_empty_scopes(ref) if old is None else ()
            self._store(new)
        elif old is not None:
            self._stored.drop(ref)
            self._live.remove(old)
            self._labels.remove(old)
            flipped = self._find_empty_scopes(ref)
        return ObjectChange(ref, old, new, flipped, self._update_calls(ref))

    def _find_empty_scopes(self, ref: Ref) -> tuple[KindScope, ...]:
        """Return the scopes (namespace, cluster) that have no object of this kind."""
        kind = ref.group_kind
        if self._live.has_any(kind, ref.namespace):
            return ()
        return (ref[:3],) if self._live.has_any(kind, None) else (ref[:3], (*kind, None))

    def _invalidate_claims(
        self, ref: Ref, new: SerializedObject | None, affected: set[Dependent]
    ) -> None:
        """Mark a changed object's claims as stale, or withdraw them if it was deleted."""
        if self._held is None or ref.group_kind not in self._claiming:
            return
        if new is None:
            self.dependencies.forget(_ClaimsKey(ref))
            affected |= self.dependencies.find_host_dependents(self._replace_claims(ref, ()))
        else:
            affected.add(_ClaimsKey(ref))

    def _propagate(self, affected: set[Dependent]) -> set[Dependent]:
        """Invalidate derived values, update claims and return the dependents to re-queue."""
        to_requeue = set()
        claiming = []
        for dependent in affected:
            if isinstance(dependent, _DerivedKey):
                self.derivations.pop(dependent.key, None)
                self.dependencies.forget(dependent)
            elif isinstance(dependent, _ClaimsKey):
                claiming.append(dependent.ref)
            else:
                to_requeue.add(dependent)
        if not claiming:
            return to_requeue
        self._pending.update(dict.fromkeys(claiming[CLAIM_BATCH_SIZE:]))
        return to_requeue | self._update_claims(claiming[:CLAIM_BATCH_SIZE])

    def _update_claims(self, refs: Iterable[Ref]) -> set[Dependent]:
        """Recompute the objects' claims and return the dependents of the changed hosts."""
        existing = [ref for ref in refs if ref in self._stored]
        affected: set[Dependent] = set()
        for claimant in self._claimants if existing else ():
            matching = [ref for ref in existing if ref.group_kind == claimant.kind]
            affected |= self.dependencies.find_host_dependents(
                self._recompute_claims(claimant, matching)
            )
        return affected

    def _recompute_claims(self, claimant: Claimant, refs: Iterable[Ref]) -> set[str]:
        """Recompute claims for objects of one kind and return the hosts that changed."""
        hosts: set[str] = set()
        for ref in tuple(refs):
            reader = Reader(self, self._settings, providers={})
            claims = _collect_claims(claimant, self._stored[ref], reader)
            self.dependencies.record(_ClaimsKey(ref), reader.lookups)
            hosts |= self._replace_claims(ref, claims)
            if len(self.memo) > MAX_CLAIM_MEMO_SIZE:
                self.release_caches()
        return hosts

    def _replace_claims(self, ref: Ref, claims: tuple[Claim, ...]) -> set[str]:
        held: dict[Ref, tuple[Claim, ...]] = self._held if self._held is not None else {}
        old = held.pop(ref, ())
        if claims:
            held[ref] = claims
        if old == claims:
            return set()
        for claim in old:
            self._withdraw(claim)
        for claim in claims:
            others = self._hosts.get(claim.host)
            ranked = sorted({*others, claim}, key=precedence) if others else (claim,)
            self._hosts[claim.host] = tuple(ranked)
        return {claim.host for claim in (*old, *claims)}

    def _withdraw(self, claim: Claim) -> None:
        others = tuple(other for other in self._hosts.pop(claim.host, ()) if other != claim)
        if others:
            self._hosts[claim.host] = others


def _collect_claims(claimant: Claimant, obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    """Return an object's claims, or none if the claimant fails.

    The object's own reconcile reports the error, and other objects are unaffected.
    """
    try:
        return claimant.of(obj, reader)
    except Exception:
        return ()


class MutableIndex(ObjectIndex):
    """An index that ObjectStore updates in place."""

    __slots__ = ()

    def __init__(self) -> None:
        super().__init__({}, {})

    def put(self, old: SerializedObject | None, new: SerializedObject) -> None:
        """Index a new object, or one that replaces `old`."""
        ref = new.ref
        if old is None:
            refs = self._by_kind.setdefault(ref.group_kind, {}).setdefault(ref.namespace, [])
            if refs and ref < refs[-1]:
                bisect.insort(refs, ref)
            else:
                refs.append(ref)  # list responses are already sorted
        elif old.controller == new.controller:
            return
        else:
            self._remove_from_owner(old)
        if new.controller is not None:
            controller = new.controller[1:]
            self._owned[controller] = (*self._owned.get(controller, ()), ref)

    def remove(self, old: SerializedObject) -> None:
        """Remove a deleted object from the index."""
        ref = old.ref
        by_namespace = self._by_kind[ref.group_kind]
        refs = by_namespace[ref.namespace]
        del refs[bisect.bisect_left(refs, ref)]
        if not refs:
            del by_namespace[ref.namespace]
        self._remove_from_owner(old)

    def _remove_from_owner(self, old: SerializedObject) -> None:
        if old.controller is None:
            return
        ref, controller = old.ref, old.controller[1:]
        rest = tuple(other for other in self._owned.get(controller, ()) if other != ref)
        if rest:
            self._owned[controller] = rest
        else:
            self._owned.pop(controller, None)
