"""The annotations that a rollout temporarily replaces on a Knative Revision or its PodAutoscaler.

Each object records its own original values, so any later process can restore them without the
rollout's state. No key here is copied to the pods, so an override restarts none.
"""

from collections.abc import Mapping

import msgspec

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.knative import keys
from ingressctl.api.knative.autoscaler_config import HPA, KPA
from ingressctl.api.knative.autoscaling import PREFIX
from ingressctl.api.refs import Raw, annotations_of

MIN_SCALE, MAX_SCALE, CLASS = f"{PREFIX}min-scale", f"{PREFIX}max-scale", f"{PREFIX}class"
ORIGINALS = f"{PREFIX}ingressctl-originals"
"""Knative would copy an annotation with any other prefix to the pod template."""
PARKED = "parked.ingressctl.dev"
"""A class that no autoscaler serves, so the revision's Deployment stays at zero replicas."""
PROTECTED = "truE"
"""A rollout's value of `no-gc`. Knative ignores the case, which tells it from a user's value."""
_PROTECTED_FALSE = "trUE"
"""The same, where the user has set the value "false"."""
_SIZED = "ingressctl.dev/sized"
"""Marks a PodAutoscaler with overrides. From 1.21, Knative removes those, but not this key."""


def read_originals(obj: Raw) -> dict[str, str | None]:
    """Return the replaced values. None stands for an annotation that was absent."""
    text = annotations_of(obj).get(ORIGINALS)
    try:
        originals = msgspec.json.decode(text, type=dict[str, str | None]) if text else {}
    except ValueError:
        return {}
    return {key: value for key, value in originals.items() if key.startswith(PREFIX)}


def is_parked(obj: Raw) -> bool:
    """Return whether the revision was taken from its autoscaler."""
    return annotations_of(obj).get(CLASS) == PARKED


def is_protected(revision: Raw) -> bool:
    """Return whether a rollout keeps Knative's garbage collector from deleting the Revision."""
    return annotations_of(revision).get(keys.NO_GC) in (PROTECTED, _PROTECTED_FALSE)


def needs_first_pod(obj: Raw) -> bool:
    """Return whether a parked revision may have an HPA, which never scales up from zero."""
    return is_parked(obj) and read_originals(obj).get(CLASS) == HPA


def is_reverted(autoscaler: Raw) -> bool:
    """Return whether Knative has removed a PodAutoscaler's overrides."""
    return _SIZED in annotations_of(autoscaler) and ORIGINALS not in annotations_of(autoscaler)


def diff_sized_mark(autoscaler: Raw, *, is_needed: bool) -> dict[str, str | None]:
    """Return the change that adds or removes the mark for `is_reverted`."""
    has_mark = _SIZED in annotations_of(autoscaler)
    return {} if has_mark == is_needed else {_SIZED: "true" if is_needed else None}


def diff_overrides(obj: Raw, overrides: Mapping[str, str | None]) -> dict[str, str | None]:
    """Return the changes of the annotations after which exactly these overrides apply."""
    current, replaced = annotations_of(obj), read_originals(obj)
    own = {**current, **replaced}
    originals = {key: own.get(key) for key in overrides}
    record = msgspec.json.encode(originals, order="sorted").decode() if originals else None
    desired: dict[str, str | None] = {**replaced, **overrides, ORIGINALS: record}
    if CLASS in replaced:  # Knative keeps a PodAutoscaler's class if the Revision names none
        desired[CLASS] = desired[CLASS] or KPA
    return {key: value for key, value in desired.items() if value != current.get(key)}


def diff_protection(revision: Raw, *, is_needed: bool) -> dict[str, str | None]:
    """Return the change that protects a Revision or ends that. A user's protection stays."""
    value = annotations_of(revision).get(keys.NO_GC)
    if not is_needed:
        original = None if value == PROTECTED else "false"
        return {keys.NO_GC: original} if is_protected(revision) else {}
    if value is None:
        return {keys.NO_GC: PROTECTED}
    return {} if value.lower() == "true" else {keys.NO_GC: _PROTECTED_FALSE}


def build_restore_patch(obj: Raw) -> Raw:
    """Return the merge patch that removes all that a rollout has set, or {} if there is nothing."""
    changes = {**diff_overrides(obj, {}), **diff_protection(obj, is_needed=False)}
    changes |= diff_sized_mark(obj, is_needed=False)
    return {"metadata": {"annotations": changes}} if changes else {}


def restore(revision: Raw) -> Raw:
    """Return a Revision as its owner wrote it."""
    annotations = annotations_of(revision)
    if ORIGINALS not in annotations and not is_protected(revision):
        return revision
    restored: Raw = apply_merge_patch(revision, build_restore_patch(revision))
    return restored
