"""Writes to objects that an owner reference cannot track.

An owner reference cannot cross namespaces, and some objects serve several owners. The garbage
collector removes neither, so their owner needs a finalizer.
"""

from ingressctl.api.refs import Raw, Ref, controller_ref, labels_of
from ingressctl.core.values import Value


class SharedObject(Value, frozen=True):
    """An object to create or update, such as the copy of a Secret in a gateway's namespace.

    `marks` are the labels of `body` that identify it. Without marks, its controller does.
    """

    body: Raw
    marks: tuple[str, ...] = ()

    def may_replace(self, stored: Raw) -> bool:
        """Return whether an existing object of the same name is an earlier version of this one."""
        if self.marks:
            desired, current = labels_of(self.body), labels_of(stored)
            return all(current.get(key) == desired[key] for key in self.marks)
        controller = controller_ref(self.body)
        return controller is not None and controller == controller_ref(stored)


class SharedChanges(Value, frozen=True):
    """The desired state of the objects that an owner uses but does not control.

    `edits` are stored objects of another owner with a modified spec, such as a Gateway with an
    additional listener. Each is written only if the object has not changed since it was read, and
    is never created or deleted. `obsolete` objects are deleted.
    """

    objects: tuple[SharedObject, ...] = ()
    edits: tuple[Raw, ...] = ()
    obsolete: tuple[Ref, ...] = ()

    @property
    def is_empty(self) -> bool:
        """Whether the owner has nothing outside its own objects."""
        return not (self.objects or self.edits or self.obsolete)

    def merge(self, other: SharedChanges) -> SharedChanges:
        """Return the changes of both, which must concern different objects."""
        return SharedChanges(
            self.objects + other.objects, self.edits + other.edits, self.obsolete + other.obsolete
        )


class Finalizers(Value, frozen=True):
    """Finalizers to `add` before any other write, and to `remove` once all writes succeeded."""

    add: tuple[str, ...] = ()
    remove: tuple[str, ...] = ()

    def select_changes(self, obj: Raw, *, can_remove: bool) -> Finalizers:
        """Return the additions and removals that the object still needs."""
        current = obj["metadata"].get("finalizers") or ()
        return Finalizers(
            tuple(name for name in self.add if name not in current),
            tuple(name for name in self.remove if can_remove and name in current),
        )
