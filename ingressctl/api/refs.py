"""Object references and accessors for common metadata.

Objects stay raw mappings from input to diff, which preserves unknown fields and avoids copies. A
reference has no API version, because one object can be served under several.
"""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any, NamedTuple

Raw = Mapping[str, Any]
"""A Kubernetes object as decoded JSON. It is never mutated."""

MAPPINGS = (dict, Mapping)
"""Types for isinstance. dict comes first because the Mapping check is ten times slower."""

Kind = tuple[str, str]
"""(group, kind)"""

INGRESS_CLASS_ANNOTATION = "kubernetes.io/ingress.class"
"""The legacy annotation that preceded spec.ingressClassName."""


class Ref(NamedTuple):
    """A reference to an object. The namespace is empty for cluster-scoped objects."""

    group: str
    kind: str
    namespace: str
    name: str

    @property
    def group_kind(self) -> Kind:
        """The object's group and kind, for comparison with the constants in `core.kinds`."""
        return self[:2]

    def __str__(self) -> str:
        """Return ``Kind namespace/name``, as shown in findings."""
        qualified_name = f"{self.namespace}/{self.name}" if self.namespace else self.name
        return f"{display_kind(self.group, self.kind)} {qualified_name}"


_DISPLAY = {
    ("serving.knative.dev", "Service"): "KService",
    ("networking.internal.knative.dev", "Ingress"): "KIngress",
}


def display_kind(group: str, kind: str) -> str:
    """Return the kind for display, using KService and KIngress for Knative's kinds."""
    return _DISPLAY.get((group, kind), kind)


@lru_cache(maxsize=1024)
def group_of(api_version: str) -> str:
    """Return the group of an apiVersion, which is empty for the core group."""
    group, slash, _ = api_version.partition("/")
    return group if slash else ""


def ref_of(obj: Raw) -> Ref:
    """Return a reference to the object, with empty strings for missing parts."""
    try:  # hot path: nearly all objects have all four parts
        meta = obj["metadata"]
        parts = (group_of(obj["apiVersion"]), obj["kind"], meta["namespace"], meta["name"])
    except KeyError, TypeError, AttributeError:
        parts = _get_ref_parts(obj)
    return _new_ref(Ref, _get_ref_parts(obj) if None in parts else parts)


def kind_of(obj: Raw) -> Kind:
    """Return the object's group and kind, with empty strings for missing parts."""
    return group_of(obj.get("apiVersion") or ""), obj.get("kind") or ""


_new_ref = tuple.__new__
"""Bypasses the NamedTuple constructor, which would double the cost of `ref_of`."""


def _get_ref_parts(obj: Raw) -> tuple[str, str, str, str]:
    """Return group, kind, namespace and name, tolerating missing or null values."""
    meta = obj.get("metadata") or {}
    group, kind = group_of(obj.get("apiVersion") or ""), obj.get("kind") or ""
    return group, kind, meta.get("namespace") or "", meta.get("name") or ""


def labels_of(obj: Raw) -> Mapping[str, str]:
    """Return the object's labels, or an empty mapping."""
    return (obj.get("metadata") or {}).get("labels") or {}


def annotations_of(obj: Raw) -> Mapping[str, str]:
    """Return the object's annotations, or an empty mapping."""
    return (obj.get("metadata") or {}).get("annotations") or {}


def get_manifest(obj: Raw) -> tuple[object, ...]:
    """Return the spec, labels and annotations, which are what a user writes."""
    return obj.get("spec"), labels_of(obj), annotations_of(obj)


def format_annotation_path(annotation: str) -> str:
    """Return an annotation's field path."""
    return f'metadata.annotations["{annotation}"]'


def uid_of(obj: Raw) -> str:
    """Return the object's UID, or "" if it exists only in a file."""
    return str((obj.get("metadata") or {}).get("uid") or "")


def version_of(obj: Raw) -> str:
    """Return the object's resourceVersion, or "" if it exists only in a file."""
    return str((obj.get("metadata") or {}).get("resourceVersion") or "")


def is_terminating(obj: Raw) -> bool:
    """Return whether the object is being deleted and waits for its finalizers."""
    return bool((obj.get("metadata") or {}).get("deletionTimestamp"))


def controller_of(obj: Raw) -> Raw | None:
    """Return the owner reference with ``controller: true``, or None."""
    owners: Iterable[Raw] = (obj.get("metadata") or {}).get("ownerReferences") or ()
    for owner in owners:
        if owner.get("controller"):
            return owner
    return None


def controller_ref(obj: Raw) -> Ref | None:
    """Return a reference to the object's controller in the same namespace, or None."""
    owner = controller_of(obj)
    if owner is None:
        return None
    group, namespace = group_of(owner.get("apiVersion") or ""), obj["metadata"].get("namespace")
    return _new_ref(Ref, (group, owner.get("kind") or "", namespace or "", owner.get("name") or ""))


def is_alias(obj: Raw) -> bool:
    """Return whether a Service is of type ExternalName, and so has no pods."""
    return (obj.get("spec") or {}).get("type") == "ExternalName"


class Owner(NamedTuple):
    """The owner of generated objects. `uid` is empty if it exists only in a file."""

    ref: Ref
    uid: str
    api_version: str
    created: str = ""

    def controls(self, obj: Raw) -> bool:
        """Return whether this owner is the controller of `obj`.

        UIDs are compared if both are known; otherwise group, kind and name are.
        """
        owner = controller_of(obj)
        if owner is None:
            return False
        if self.uid and owner.get("uid"):
            return bool(self.uid == owner["uid"])
        return bool(
            owner.get("name") == self.ref.name
            and owner.get("kind") == self.ref.kind
            and group_of(owner.get("apiVersion") or "") == self.ref.group
        )

    def build_child_metadata(self, name: str, **maps: Mapping[str, str]) -> dict[str, Any]:
        """Return a child's metadata, with its `labels` and `annotations` unless they are empty."""
        return {
            "name": name,
            "namespace": self.ref.namespace,
            **{field: dict(values) for field, values in maps.items() if values},
            "ownerReferences": [self.reference()],
        }

    def reference(self) -> dict[str, Any]:
        """Return the owner reference to set on a child object."""
        return {
            "apiVersion": self.api_version,
            "kind": self.ref.kind,
            "name": self.ref.name,
            "uid": self.uid,
            "controller": True,
            "blockOwnerDeletion": True,
        }


def owner_of(obj: Raw) -> Owner:
    """Return `obj` as the owner of the objects generated from it."""
    meta = obj.get("metadata") or {}
    return Owner(
        ref_of(obj),
        meta.get("uid") or "",
        obj.get("apiVersion") or "",
        str(meta.get("creationTimestamp") or ""),
    )


def without_status(obj: Raw) -> Raw:
    """Return a shallow copy without the fields that a status update changes."""
    metadata = dict(obj["metadata"])
    metadata.pop("resourceVersion", None)
    metadata.pop("managedFields", None)
    copy = {**obj, "metadata": metadata}
    copy.pop("status", None)
    return copy
