"""Find the policies that start or stop selecting an object when its labels are edited."""

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw, labels_of

Labels = Mapping[str, Any]

_SELECTOR_PARTS = ("matchLabels", "matchExpressions", "labels")
_OBJECT = "metadata"
"""The location of the object's own labels."""


class Requirement(NamedTuple):
    """One condition of a label selector."""

    key: str
    operator: str
    values: tuple[str, ...]

    def is_met(self, labels: Labels) -> bool:
        """Return whether labels satisfy the condition."""
        is_present = self.key in labels
        if self.operator in ("Exists", "DoesNotExist"):
            return is_present == (self.operator == "Exists")
        is_listed = is_present and get_text(labels, self.key) in self.values
        return is_listed == (self.operator == "In")


class LabelEdit(NamedTuple):
    """The labels of an object, or of one group of its pods, before and after a change."""

    old: Labels
    new: Labels


def list_label_edits(before: Raw, after: Raw) -> list[LabelEdit]:
    """Return the label sets of an object and of its pods that differ between two versions."""
    old, new = dict(_iter_label_sets(before)), dict(_iter_label_sets(after))
    edits = []
    for location in sorted({*old, *new}):
        # Pods without labels of their own have those of the object.
        edit = LabelEdit(old.get(location, old[_OBJECT]), new.get(location, new[_OBJECT]))
        if edit.old != edit.new:
            edits.append(edit)
    return edits


def is_selection_changed(policy: Raw, old: Labels, new: Labels) -> bool:
    """Return whether any selector in a policy may match only one of two sets of labels."""
    for requirements in _iter_selectors(policy.get("spec"), ""):
        flipped = [item for item in requirements if item.is_met(old) != item.is_met(new)]
        # A label that the manifest lacks may be one that a controller adds.
        known = (item for item in requirements if item not in flipped and item.key in new)
        if flipped and all(item.is_met(new) for item in known):
            return True
    return False


def _iter_label_sets(obj: Raw) -> Iterator[tuple[str, Labels]]:
    """Yield each location in an object that has labels, with the labels that apply there.

    KServe and Knative copy the labels of a service to the pods of its components.
    """
    own, spec = labels_of(obj), get_mapping(obj, "spec")
    yield _OBJECT, own
    yield "spec", {**own, **get_mapping(spec, "labels")}
    is_workload = obj["apiVersion"].startswith("apps/")
    for name, part in spec.items():
        labels = get_mapping(part, "labels") or get_mapping(part, "metadata", "labels")
        if labels:
            yield f"spec.{name}", labels if is_workload else {**own, **labels}


def _iter_selectors(value: Any, field: str) -> Iterator[list[Requirement]]:
    """Yield the requirements of every label selector in a value, which `field` holds."""
    if isinstance(value, list):
        for item in value:
            yield from _iter_selectors(item, field)
    elif isinstance(value, dict):
        has_parts = "matchLabels" in value or "matchExpressions" in value
        if has_parts or field.lower().endswith("selector"):
            yield list(_parse(value))
        for key, item in value.items():
            yield from _iter_selectors(item, str(key))


def _parse(selector: Raw) -> Iterator[Requirement]:
    """Yield the requirements of a selector, which may also be a plain mapping of labels."""
    is_plain = selector.keys().isdisjoint(_SELECTOR_PARTS)
    labels = {**get_mapping(selector, "matchLabels"), **get_mapping(selector, "labels")}
    pairs = selector if is_plain else labels
    for key in pairs:
        yield Requirement(_strip_source(key), "In", (get_text(pairs, key),))
    for item in get_list(selector, "matchExpressions"):
        values = tuple(map(str, get_list(item, "values")))
        yield Requirement(_strip_source(get_text(item, "key")), get_text(item, "operator"), values)


def _strip_source(key: str) -> str:
    """Return a label key without Cilium's prefixes.

    Cilium writes ``k8s:app`` for ``app``, and gives pods the labels of their namespace under a
    prefix.
    """
    return key.rpartition(":")[2].removeprefix("io.cilium.k8s.namespace.labels.")
