"""Maintain and protect the annotations that name who created and last changed an object."""

from collections.abc import Iterator, Mapping

from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.keys import CREATOR, LAST_MODIFIER
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.api.refusals import FieldError


def is_tracked(obj: Raw) -> bool:
    """Return whether admission maintains the annotations. Children inherit their owner's."""
    if obj["kind"] in ("Configuration", "Route"):
        return not (obj.get("metadata") or {}).get("ownerReferences")
    return obj["kind"] in ("Service", "DomainMapping")


def record(obj: Raw, user: str, *, is_create: bool) -> Raw:
    """Name the user as the last modifier, and as the creator of a new object."""
    keys = (CREATOR, LAST_MODIFIER) if is_create else (LAST_MODIFIER,)
    return _with_annotations(obj, {**annotations_of(obj), **dict.fromkeys(keys, user)})


def carry_over(obj: Raw, old: Raw) -> Raw:
    """Restore the annotations if an update, such as `kubectl replace`, omits them."""
    stored = annotations_of(old)
    users = {key: stored[key] for key in (CREATOR, LAST_MODIFIER) if key in stored}
    return _with_annotations(obj, {**users, **annotations_of(obj)}) if users else obj


def validate(meta: Node, old_meta: Node, *, is_spec_changed: bool) -> Iterator[FieldError]:
    """Refuse a new creator, and a new last modifier of an unchanged spec."""
    new, old = meta.get_child("annotations"), old_meta.get_child("annotations")
    remedy = "remove the annotation from the manifest; admission maintains it"
    if new.get_text(CREATOR) != old.get_text(CREATOR):
        yield new.refuse(CREATOR, "annotation value is immutable", remedy)
    if not is_spec_changed and new.get_text(LAST_MODIFIER) != old.get_text(LAST_MODIFIER):
        yield new.refuse_value(LAST_MODIFIER, remedy)


def _with_annotations(obj: Raw, annotations: Mapping[str, str]) -> Raw:
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}
