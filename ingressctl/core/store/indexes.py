"""Object indexes by kind and namespace, and by controlling owner.

A simulation creates a new immutable snapshot on every pass. To keep that cheap, each index is
derived from the previous one by copy-on-write.
"""

from __future__ import annotations

import bisect
from collections.abc import Iterable, Mapping

from ingressctl.api.refs import Kind, Owner, Raw, Ref, controller_of, ref_of
from ingressctl.core.store.serialization import SerializedObject

RefsByNamespace = dict[str, list[Ref]]
ControllerKey = tuple[str, str, str]
"""(kind, namespace, name) of an object's controlling owner."""


class ObjectIndex:
    """An immutable index of objects by kind and by controlling owner."""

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
            by_kind.setdefault(ref[:2], {}).setdefault(ref.namespace, []).append(ref)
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

    def list_owned(self, owner: Owner) -> tuple[Ref, ...]:
        """Return the refs whose controller matches the owner's kind, namespace and name."""
        return self._owned.get(owner.ref[1:], ())

    def with_changes(
        self,
        before: Mapping[Ref, Raw],
        *,
        written: Iterable[Raw],
        deleted: Iterable[Ref],
    ) -> ObjectIndex:
        """Return the index that results from applying writes and deletions to `before`."""
        change = _IndexBuilder(dict(self._by_kind), dict(self._owned))
        for ref in deleted:
            if ref in before:
                change.remove(ref, _get_controller_key(ref, before[ref]))
        for obj in written:
            ref = ref_of(obj)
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
        kind = ref[:2]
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
        self._get_writable_refs(ref).remove(ref)
        if controller:
            rest = tuple(other for other in self.owned.get(controller, ()) if other != ref)
            self.owned[controller] = rest


class MutableIndex(ObjectIndex):
    """An index that ObjectStore updates in place."""

    __slots__ = ()

    def __init__(self) -> None:
        super().__init__({}, {})

    def put(self, old: SerializedObject | None, new: SerializedObject) -> None:
        """Index a new object, or one that replaces `old`."""
        ref = new.ref
        if old is None:
            refs = self._by_kind.setdefault(ref[:2], {}).setdefault(ref.namespace, [])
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
        by_namespace = self._by_kind[ref[:2]]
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
