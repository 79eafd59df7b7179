"""An index of objects by label value, so that a label selector does not decode a whole kind."""

from collections.abc import Iterable

from ingressctl.api.refs import Kind, Ref, labels_of
from ingressctl.core.store.serialization import SerializedObject

_Entries = dict[tuple[str, str], set[Ref]]
"""Objects by namespace and label value."""


class LabelIndex:
    """Indexes the labels that were added. Other labels and kinds cost nothing."""

    def __init__(self) -> None:
        self._by_kind: dict[Kind, dict[str, _Entries]] = {}

    def has_label(self, kind: Kind, label: str) -> bool:
        """Return whether a label of this kind is indexed."""
        return label in self._by_kind.get(kind, ())

    def add_label(self, kind: Kind, label: str, objects: Iterable[SerializedObject]) -> None:
        """Start indexing a label, given all current objects of the kind."""
        self._by_kind.setdefault(kind, {})[label] = {}
        for obj in objects:
            self.add(obj)

    def find(self, kind: Kind, namespace: str | None, label: str, value: str) -> list[Ref]:
        """Return the objects that have this value of an indexed label. None means any namespace."""
        entries = self._by_kind[kind][label]
        if namespace is None:
            return sorted(ref for key, refs in entries.items() if key[1] == value for ref in refs)
        return sorted(entries.get((namespace, value), ()))

    def add(self, obj: SerializedObject) -> None:
        """Index a new object."""
        for entries, key in self._list_entries(obj):
            entries.setdefault(key, set()).add(obj.ref)

    def remove(self, obj: SerializedObject) -> None:
        """Forget an object that was replaced or deleted."""
        for entries, key in self._list_entries(obj):
            entries[key].discard(obj.ref)
            if not entries[key]:
                del entries[key]

    def _list_entries(self, obj: SerializedObject) -> list[tuple[_Entries, tuple[str, str]]]:
        indexed = self._by_kind.get(obj.ref.group_kind, {})
        labels = labels_of(obj.decode()) if indexed else {}
        return [
            (entries, (obj.ref.namespace, str(labels[label])))
            for label, entries in indexed.items()
            if label in labels
        ]
