"""An immutable snapshot of objects (`Snapshot`) and its recording reader (`Reader`).

Reconcilers access objects only through `Reader`, which records every lookup, including misses. The
controller uses those records to decide what to re-queue.
"""

import bisect
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from functools import lru_cache
from typing import Any, NamedTuple

from ingressctl.api.calls import DECLARING_KINDS, Call, CallIndex
from ingressctl.api.formats.go.budget import Budget
from ingressctl.api.kinds import INFERENCE_SERVICE
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.kserve_controller import CONFIG_NAME
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind as Kind  # noqa: PLC0414 - re-exported for users of Snapshot
from ingressctl.api.refs import (
    Owner,
    Raw,
    Ref,
    controller_of,
    is_alias,
    labels_of,
    ref_of,
    without_status,
)
from ingressctl.core.lookups import ClaimsLookup, KindScope, ListLookup, Lookup, ObjectLookup
from ingressctl.core.model import Route
from ingressctl.core.projections import Projection
from ingressctl.core.provider import Provider
from ingressctl.core.results.alias_probes import AliasProbeLog
from ingressctl.core.results.digests import DigestLog
from ingressctl.core.results.probes import ProbeLog
from ingressctl.core.results.scaling import AutoscalerView
from ingressctl.core.settings import Settings
from ingressctl.core.values import Value


class Claim(Value, frozen=True):
    """An object's claim on a host.

    `is_serving_host` means that the object already serves this host. `serves` means that it serves
    some public host, as is the case during a domain change.
    """

    holder: Ref
    host: str
    is_serving_host: bool
    created: str
    serves: bool = False


Claims = Mapping[str, tuple[Claim, ...]]
"""Claims by host, with the winning claim first."""


class Claimant(NamedTuple):
    """A source's function for computing host claims.

    `of` returns the claims of one object of `kind` and must not raise.
    """

    kind: Kind
    of: Callable[[Raw, Reader], tuple[Claim, ...]]


class Snapshot:
    """An immutable snapshot of objects, indexed by kind, namespace and owner.

    `memo` caches values computed from the snapshot. `derivations` caches them together with the
    lookups they depend on (see `Reader.derived`).
    """

    __slots__ = (
        "_claims",
        "_index",
        "_objects",
        "alias_probes",
        "autoscaler",
        "derivations",
        "digests",
        "get",
        "get_proxied",
        "incomplete",
        "is_live",
        "managed_since",
        "memo",
        "previous",
        "probes",
        "settle",
    )

    def __init__(self, objects: Mapping[Ref, Raw], index: ObjectIndex | None = None) -> None:
        self._objects = objects
        self._index = index
        self.get: Callable[[Ref], Raw | None] = objects.get
        """Return the object, or None."""
        self.memo: dict[Any, Any] = {}
        self.derivations: Derivations = {}
        self.previous: Snapshot | None = None
        """The snapshot before the change that is simulated, if there is one."""
        self.is_live = False
        """Whether this is a controller's cache, which has every object and in which time passes."""
        self.probes: ProbeLog | None = None
        """The controller's probe results, or None if nothing is probed."""
        self.alias_probes = AliasProbeLog()
        """The results of the controller's requests to aliases."""
        self.incomplete: frozenset[KindScope] = frozenset()
        """The group, kind and namespace (None: all) of each list that the controller lacks."""
        self.managed_since: datetime | None = None
        """A time since which the controller's installation is known to have had its scope."""
        self.autoscaler: AutoscalerView | None = None
        """The controller's running autoscaler, if it has one."""
        self.digests: DigestLog | None = None
        """The controller's resolved image tags, or None if tags are left as they are."""
        self.get_proxied: Callable[[Raw], tuple[Route, ...]] | None = None
        """Return the routes that the controller's proxies serve for an owner, if it has any."""
        self.settle = 0.0
        """The controller's settle time in seconds. A simulation waits for nothing."""
        self._claims: tuple[Settings, tuple[Claimant, ...], Claims] | None = None

    @classmethod
    def of(cls, objects: Iterable[Raw]) -> Snapshot:
        """Build a snapshot. If two objects have the same Ref, the later one wins."""
        return cls({ref_of(obj): obj for obj in objects})

    def __iter__(self) -> Iterator[Raw]:
        return iter(self._objects.values())

    def __len__(self) -> int:
        return len(self._objects)

    def items(self) -> Iterable[tuple[Ref, Raw]]:
        """Return each object with its Ref."""
        return self._objects.items()

    def list(
        self,
        kind: Kind,
        namespace: str | None = None,
        labels: Mapping[str, str] | None = None,
    ) -> tuple[Raw, ...]:
        """Return the objects of a kind, sorted. A namespace of None means all namespaces."""
        if not labels:
            return tuple(self._objects[ref] for ref in self.index.list_refs(kind, namespace))
        label, value = next(iter(labels.items()))
        found = self._group_by_label(kind, namespace, label).get(value, ())
        return tuple(obj for obj in found if labels.items() <= labels_of(obj).items())

    def _group_by_label(
        self, kind: Kind, namespace: str | None, label: str
    ) -> Mapping[str, Sequence[Raw]]:
        key = ("by label", kind, namespace, label)
        if key not in self.memo:
            self.memo[key] = {}
            for obj in self.list(kind, namespace):
                if label in labels_of(obj):
                    self.memo[key].setdefault(str(labels_of(obj)[label]), []).append(obj)
        groups: Mapping[str, Sequence[Raw]] = self.memo[key]
        return groups

    def has_any(self, kind: Kind, namespace: str | None = None) -> bool:
        """Return whether any object of a kind exists. None means in any namespace."""
        return self.index.has_any(kind, namespace)

    def owned(self, owner: Owner, *, but: Container[Ref] = ()) -> tuple[Raw, ...]:
        """Return the objects that `owner` controls in its namespace, except those in `but`."""
        found = [self._objects[ref] for ref in self.index.list_owned(owner.ref) if ref not in but]
        return tuple(filter(owner.controls, found))

    def list_calls_to(self, target: Ref) -> tuple[Call, ...]:
        """Return the calls that manifests make to a Service, an InferenceService or a graph."""
        if "calls" not in self.memo:
            self.memo["calls"] = self._index_calls()
        index: CallIndex = self.memo["calls"]
        return index.find(target)

    def _index_calls(self) -> CallIndex:
        return CallIndex(obj for kind in DECLARING_KINDS for obj in self.list(kind))

    @property
    def index(self) -> ObjectIndex:
        """The index by kind and controller, built on first use."""
        if self._index is None:
            self._index = ObjectIndex.of(self._objects)
        return self._index

    def overlay(self, objects: Iterable[Raw], *, without: Iterable[Ref] = ()) -> Snapshot:
        """Return a new snapshot with `objects` added or replaced and `without` removed."""
        merged = dict(self._objects)
        written, deleted = {ref_of(obj): obj for obj in objects}, set(without)
        for ref in deleted:
            merged.pop(ref, None)
        merged.update(written)
        index = self._index and self._index.with_changes(
            self._objects, written=written, deleted=deleted - written.keys()
        )
        result = Snapshot(merged, index)
        result.previous = self.previous
        return result

    def apply_change(self, objects: Iterable[Raw], *, without: Iterable[Ref] = ()) -> Snapshot:
        """Overlay a user's change, and keep this snapshot as the result's `previous`."""
        result = self.overlay(objects, without=without)
        result.previous = self
        return result

    def claims(
        self, host: str, *, settings: Settings, claimants: tuple[Claimant, ...]
    ) -> tuple[Claim, ...]:
        """Return the claims on `host`, with the winner first.

        The current holder wins, then the older object, then the first by namespace and name.
        """
        cached = self._claims
        if cached is None or cached[0] is not settings or cached[1] is not claimants:
            cached = (settings, claimants, _build_claim_index(self, settings, claimants))
            self._claims = cached
        return cached[2].get(host, ())


def _build_claim_index(
    snapshot: Snapshot, settings: Settings, claimants: tuple[Claimant, ...]
) -> Claims:
    found: dict[str, tuple[Claim, ...]] = {}
    contested: set[str] = set()
    reader = Reader(snapshot, settings, providers={})
    for claimant in claimants:
        for obj in snapshot.list(claimant.kind):
            for claim in claimant.of(obj, reader):
                others = found.get(claim.host)
                if others:
                    contested.add(claim.host)
                found[claim.host] = (*others, claim) if others else (claim,)
    for host in contested:
        found[host] = tuple(sorted(found[host], key=precedence))
    return found


def precedence(claim: Claim) -> tuple[bool, bool, bool, str, str, str]:
    """Return the sort key: holds the host, serves any host, age, namespace, name."""
    return (
        not claim.is_serving_host,
        not claim.serves,
        not claim.created,
        claim.created,
        claim.holder.namespace,
        claim.holder.name,
    )


Derivations = dict[Any, tuple[Any, Mapping[Lookup, None]]]
"""Derived values by key, each with the lookups that it depends on."""

_NO_OVERLAY = Snapshot({})


class Reader:
    """A snapshot reader that records the lookups of one reconcile.

    Objects generated by an earlier phase can be overlaid on the snapshot with `over`.
    """

    __slots__ = (
        "_derivations",
        "_front",
        "_memo",
        "additional_provider",
        "budget",
        "claimants",
        "delays",
        "is_enabled",
        "lookups",
        "pinned_provider",
        "providers",
        "settings",
        "snapshot",
    )

    def __init__(
        self,
        world: Snapshot,
        settings: Settings,
        *,
        providers: Mapping[str, Provider[Reader]],
        claimants: tuple[Claimant, ...] = (),
    ) -> None:
        self.snapshot = world
        self.settings = settings
        self.providers = providers
        self.claimants = claimants
        self.additional_provider = ""
        """The provider to build routes for in place of the primary one, or ""."""
        self.pinned_provider = ""
        """The primary provider of an object that must not move to the configured one, or ""."""
        self.is_enabled = settings.is_enabled
        """Return whether a compatibility switch is on."""
        self.budget = Budget()
        """Bounds the templates of the object that is reconciled."""
        self.lookups: dict[Lookup, None] = {}
        self.delays: list[float] = []
        """The seconds after which time alone may change the result; see `core.waits`."""
        self._front = _NO_OVERLAY
        self._memo: dict[Any, tuple[Raw, Any]] = {}
        self._derivations = world.derivations

    def get(self, ref: Ref) -> Raw | None:
        """Return the object or None, recording the lookup in both cases."""
        obj = self._front.get(ref) or self.snapshot.get(ref)
        self.lookups[ObjectLookup("get", ref, obj is not None)] = None
        return obj

    def get_manifest(self, ref: Ref) -> Raw | None:
        """Return the object without its status, so that a status update causes no reconcile."""
        obj = self._front.get(ref) or self.snapshot.get(ref)
        self.lookups[ObjectLookup("manifest", ref, obj is not None)] = None
        return None if obj is None else without_status(obj)

    def project[T](self, ref: Ref, projection: Projection[T]) -> T | None:
        """Return the projection of an object, or None. Other changes to it cause no reconcile."""
        obj = self._front.get(ref) or self.snapshot.get(ref)
        self.lookups[ObjectLookup("get", ref, obj is not None, projection)] = None
        return None if obj is None else projection(obj)

    def project_all[T](
        self,
        kind: Kind,
        namespace: str | None,
        projection: Projection[T],
        labels: Mapping[str, str] | None = None,
    ) -> tuple[T, ...]:
        """Apply `project` to each object of a list, and drop the results that are None."""
        results = map(projection, self._list(kind, namespace, labels, projection))
        return tuple(result for result in results if result is not None)

    def index_all[T](
        self,
        kind: Kind,
        namespace: str | None,
        projection: Projection[object],
        build: Callable[[tuple[Raw, ...]], T],
    ) -> T:
        """Return an index of the stored objects of a kind, which is built once until one changes.

        The lookup is that of `project_all`, so the caller may use only what `projection` returns.
        """
        stored = Reader(self.snapshot, self.settings, providers={})
        key = (build, kind, namespace)
        index = stored.derived(key, lambda reader: build(reader.list(kind, namespace)))
        found = self.snapshot.has_any(kind, namespace)
        self.lookups[ListLookup("list", (*kind, namespace), found, projection)] = None
        return index

    def exists(self, ref: Ref) -> bool:
        """Return whether the object exists, without depending on its content."""
        found = self._front.get(ref) is not None or self.snapshot.get(ref) is not None
        self.lookups[ObjectLookup("exists", ref, found)] = None
        return found

    def list(
        self,
        kind: Kind,
        namespace: str | None = None,
        labels: Mapping[str, str] | None = None,
    ) -> tuple[Raw, ...]:
        """Call `Snapshot.list` and record the lookup."""
        return self._list(kind, namespace, labels, None)

    def _list(
        self,
        kind: Kind,
        namespace: str | None,
        labels: Mapping[str, str] | None,
        projection: Projection[object] | None,
    ) -> tuple[Raw, ...]:
        found = self.snapshot.list(kind, namespace, labels)
        if self._front is not _NO_OVERLAY and (front := self._front.list(kind, namespace, labels)):
            found = _merge_objects(found, front)
        selector = tuple(sorted((labels or {}).items()))
        lookup = ListLookup("list", (*kind, namespace), bool(found), projection, selector)
        self.lookups[lookup] = None
        return found

    def has_any(self, kind: Kind, namespace: str | None = None) -> bool:
        """Return whether any object of a kind exists, without depending on which."""
        found = self.snapshot.has_any(kind, namespace) or self._front.has_any(kind, namespace)
        self.lookups[ListLookup("holds", (*kind, namespace), found)] = None
        return found

    def owned(self, owner: Owner, *, but: Container[Ref] = ()) -> tuple[Raw, ...]:
        """Call `Snapshot.owned` and record the lookup.

        A controller that leaves the routes to KServe gets only those of the owner's alias, so that
        it neither prunes, edits nor waits for the others.
        """
        found = self.snapshot.owned(owner, but=but)
        if self.settings.has_only_rollouts:
            found = tuple(obj for obj in found if not self._is_left_to_kserve(obj, owner))
        self.lookups[ObjectLookup("owned", owner.ref, bool(found))] = None
        return found

    def _is_left_to_kserve(self, obj: Raw, owner: Owner) -> bool:
        ref = ref_of(obj)
        is_written = any(ref.group_kind in provider.kinds for provider in self.providers.values())
        is_route = is_alias(obj) if ref.kind == "Service" else is_written
        return is_route and ref.name != f"{owner.ref.name}{ALIAS_SUFFIX}"

    def list_calls_to(self, target: Ref) -> tuple[Call, ...]:
        """Call `Snapshot.list_calls_to`, and depend only on edits that change those calls."""
        found = self.snapshot.list_calls_to(target)
        if self._front is not _NO_OVERLAY:
            kept = (call for call in found if self._front.get(call.ref) is None)
            found = (*kept, *self._front.list_calls_to(target))
        self.lookups[ObjectLookup("callers", target, bool(found))] = None
        for kind in DECLARING_KINDS:  # so that nothing is pruned while their lists are incomplete
            if kind != INFERENCE_SERVICE and kind not in self.settings.absent:
                self.has_any(kind, target.namespace)
        return tuple(call for call in found if self.exists(call.ref))

    def derived[T](self, key: Any, make: Callable[[Reader], T]) -> T:
        """Return the result of `make`, cached per snapshot under the unique `key`.

        Every caller inherits the lookups that `make` performed.
        """
        if key not in self._derivations:
            inner = self._fork()
            inner.additional_provider = inner.pinned_provider = ""  # all readers share the result
            try:
                self._derivations[key] = (make(inner), inner.lookups)
            finally:
                self.lookups.update(inner.lookups)
        value: T
        value, lookups = self._derivations[key]
        self.lookups.update(lookups)
        return value

    def traced[T](self, read: Callable[[Reader], T]) -> tuple[T, Reader]:
        """Return the result of `read`, and a reader that has only the lookups that it performed."""
        inner = self._fork()
        value = read(inner)
        self.lookups.update(inner.lookups)
        return value, inner

    def derived_from[T](self, obj: Raw, key: Any, make: Callable[[Reader], T]) -> T:
        """Compute a value of one object, and cache it as `derived` does.

        A controller's cache does not keep it.
        """
        ref = ref_of(obj)
        if self.snapshot.is_live or self.snapshot.get(ref) is not obj:
            return make(self)
        return self.derived((key, ref), make)

    def memoized[T](self, obj: Raw, key: Any, make: Callable[[], T]) -> T:
        """Return the result of `make`, computed once for this version of an object.

        The readers that share this one's lookups share the result, so `make` must not depend on
        what they overlay. Unlike a derived value, it does not outlast the reconcile.
        """
        key = (key, id(obj), self.pinned_provider)
        if key not in self._memo:
            self._memo[key] = (obj, make())  # the reference keeps the id from being reused
        value: T = self._memo[key][1]
        return value

    def config(self, namespace: str, name: str, key: str) -> str | None:
        """Return a ConfigMap value, or None if the ConfigMap or key is missing."""
        ref = Ref("", "ConfigMap", namespace, name)
        obj = self._front.get(ref) or self.snapshot.get(ref)
        value = ((obj or {}).get("data") or {}).get(key)
        self.lookups[ObjectLookup("config", ref, value is not None, data_key=key)] = None
        return value if value is None or isinstance(value, str) else str(value)

    def kserve_config(self, key: str) -> str | None:
        """Call `config` for a key of KServe's ConfigMap."""
        return self.config(self.settings.config_namespace, CONFIG_NAME, key)

    def claims(self, host: str) -> tuple[Claim, ...]:
        """Return the claims on `host`, with the winner first, and record the lookup."""
        self.lookups[ClaimsLookup(host)] = None
        return self.snapshot.claims(host, settings=self.settings, claimants=self.claimants)

    def requeue_after(self, seconds: float) -> None:
        """Record that the object must be reconciled again within this time, unless it is 0."""
        if seconds > 0:
            self.delays.append(seconds)

    def assumes_ready(self, ref: Ref) -> bool:
        """Return whether the object's children are assumed ready regardless of status."""
        return self.settings.assume == "ready" or ref in self.settings.fresh

    def assuming_ready(self) -> Reader:
        """Return a reader that assumes every object ready, and shares this reader's lookups."""
        reader = self._fork()
        reader.lookups = self.lookups
        reader.settings = _assume_ready(self.settings)
        return reader

    def for_additional_provider(self, name: str) -> Reader:
        """Return a reader for that provider's routes, which shares this reader's lookups."""
        reader = self._fork()
        reader.lookups, reader._memo, reader.budget = self.lookups, self._memo, Budget()
        reader.additional_provider = name
        return reader

    def for_aliases(self) -> Reader:
        """Return a reader with the settings of the controller that writes aliases, if any does."""
        if (settings := self.settings.of_alias_writer) is None:
            return self
        reader = self._fork()
        reader.lookups = self.lookups
        reader.settings, reader.is_enabled = settings, settings.is_enabled
        return reader

    def over(self, objects: Iterable[Raw]) -> Reader:
        """Return a reader with `objects` overlaid that shares this reader's lookups."""
        reader = self._fork()
        reader.lookups, reader._memo = self.lookups, self._memo
        reader._front = Snapshot.of((*self._front, *objects))
        reader._derivations = {}
        return reader

    def without_switches(self, switches: Container[str]) -> Reader:
        """Return a reader that shares this reader's lookups, and has these switches off."""
        reader, is_enabled = self._fork(), self.is_enabled
        reader.lookups, reader._memo = self.lookups, self._memo
        reader.is_enabled = lambda switch: switch not in switches and is_enabled(switch)
        return reader

    def _fork(self) -> Reader:
        """Return a reader of the same objects with no recorded lookups."""
        reader = Reader(
            self.snapshot, self.settings, providers=self.providers, claimants=self.claimants
        )
        reader._front, reader._derivations = self._front, self._derivations
        reader.budget, reader.delays = self.budget, self.delays
        reader.additional_provider = self.additional_provider
        reader.pinned_provider = self.pinned_provider
        return reader


@lru_cache(maxsize=4)
def _assume_ready(settings: Settings) -> Settings:
    return replace(settings, assume="ready")


def _merge_objects(found: tuple[Raw, ...], front: tuple[Raw, ...]) -> tuple[Raw, ...]:
    merged = {ref_of(obj): obj for obj in (*found, *front)}
    return tuple(merged[ref] for ref in sorted(merged))


RefsByNamespace = dict[str, list[Ref]]
ControllerKey = tuple[str, str, str]
"""(kind, namespace, name) of an object's controlling owner."""


class ObjectIndex:
    """An immutable index of objects by kind and by controlling owner.

    A simulation creates a new snapshot on every pass. To keep that cheap, each index is derived
    from the previous one by copy-on-write.
    """

    __slots__ = ("_by_kind", "_owned")

    def __init__(
        self, by_kind: dict[Kind, RefsByNamespace], owned: dict[ControllerKey, tuple[Ref, ...]]
    ) -> None:
        self._by_kind = by_kind
        self._owned = owned

    @classmethod
    def of(cls, objects: Mapping[Ref, Raw]) -> ObjectIndex:
        """Build an index of `objects`."""
        by_kind: dict[Kind, RefsByNamespace] = {}
        owned: dict[ControllerKey, list[Ref]] = {}
        for ref, obj in objects.items():
            by_kind.setdefault(ref.group_kind, {}).setdefault(ref.namespace, []).append(ref)
            controller = _get_controller_key(ref, obj)
            if controller:
                owned.setdefault(controller, []).append(ref)
        for by_namespace in by_kind.values():
            for refs in by_namespace.values():
                refs.sort()
        return cls(by_kind, {key: tuple(refs) for key, refs in owned.items()})

    def list_refs(self, kind: Kind, namespace: str | None) -> Iterable[Ref]:
        """Return the sorted refs of a kind. A namespace of None means all namespaces."""
        by_namespace = self._by_kind.get(kind, {})
        if namespace is not None:
            return by_namespace.get(namespace, ())
        return [ref for space in sorted(by_namespace) for ref in by_namespace[space]]

    def has_any(self, kind: Kind, namespace: str | None) -> bool:
        """Return whether any object of a kind exists. None means in any namespace."""
        by_namespace = self._by_kind.get(kind)
        if not by_namespace:
            return False
        return (
            any(by_namespace.values()) if namespace is None else bool(by_namespace.get(namespace))
        )

    def list_owned(self, owner: Ref) -> tuple[Ref, ...]:
        """Return the refs whose controller matches the owner's kind, namespace and name."""
        return self._owned.get(owner[1:], ())

    def with_changes(
        self,
        before: Mapping[Ref, Raw],
        *,
        written: Mapping[Ref, Raw],
        deleted: Iterable[Ref],
    ) -> ObjectIndex:
        """Return the index that results from applying writes and deletions to `before`."""
        change = _IndexBuilder(dict(self._by_kind), dict(self._owned))
        for ref in deleted:
            if ref in before:
                change.remove(ref, _get_controller_key(ref, before[ref]))
        for ref, obj in written.items():
            stored, controller = before.get(ref), _get_controller_key(ref, obj)
            if stored is not None:
                if _get_controller_key(ref, stored) == controller:
                    continue
                change.remove(ref, _get_controller_key(ref, stored))
            change.add(ref, controller)
        return ObjectIndex(change.by_kind, change.owned)


def _get_controller_key(ref: Ref, obj: Raw) -> ControllerKey | None:
    owner = controller_of(obj)
    if owner is None:
        return None
    return owner.get("kind") or "", ref.namespace, owner.get("name") or ""


class _IndexBuilder:
    """A working copy of an index. Each list is copied on its first modification."""

    __slots__ = ("by_kind", "copied", "owned")

    def __init__(
        self, by_kind: dict[Kind, RefsByNamespace], owned: dict[ControllerKey, tuple[Ref, ...]]
    ) -> None:
        self.by_kind = by_kind
        self.owned = owned
        self.copied: set[tuple[Kind, str]] = set()

    def _get_writable_refs(self, ref: Ref) -> list[Ref]:
        kind = ref.group_kind
        if (kind, ref.namespace) not in self.copied:
            by_namespace = dict(self.by_kind.get(kind, {}))
            by_namespace[ref.namespace] = list(by_namespace.get(ref.namespace, ()))
            self.by_kind[kind] = by_namespace
            self.copied.add((kind, ref.namespace))
        return self.by_kind[kind][ref.namespace]

    def add(self, ref: Ref, controller: ControllerKey | None) -> None:
        bisect.insort(self._get_writable_refs(ref), ref)
        if controller:
            self.owned[controller] = (*self.owned.get(controller, ()), ref)

    def remove(self, ref: Ref, controller: ControllerKey | None) -> None:
        refs = self._get_writable_refs(ref)
        del refs[bisect.bisect_left(refs, ref)]
        if controller:
            rest = tuple(other for other in self.owned.get(controller, ()) if other != ref)
            self.owned[controller] = rest
