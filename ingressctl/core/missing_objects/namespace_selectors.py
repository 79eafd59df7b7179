"""Evaluate a label selector for a Namespace that the snapshot may lack.

Namespaces are often created outside the repository that deploys into them, and the controller does
not watch them. An absent one therefore has unknown labels, except the one that holds its name.
"""

from collections.abc import Mapping

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core.projections import Bound
from ingressctl.core.snapshot import Reader

NAME_LABEL = "kubernetes.io/metadata.name"


def match(selector: Raw, namespace: str, reader: Reader) -> bool | None:
    """Return whether a selector matches a namespace, or None if that depends on unknown labels."""
    keys = [*get_mapping(selector, "matchLabels")]
    keys += (str(item.get("key")) for item in list_items(selector, "matchExpressions"))
    labels, is_complete = read_labels(namespace, reader, {}, keys)
    return selectors.match(selector, labels, lambda _: is_complete)


def read_labels(
    namespace: str, reader: Reader, implied: Mapping[str, str], keys: list[str]
) -> tuple[Mapping[str, str], bool]:
    """Return a namespace's labels with these keys, and whether the others of them are absent.

    `implied` has the labels that the platform puts on it. An unknown namespace is "".
    """
    stored = reader.project(Ref("", "Namespace", "", namespace), Bound(_pick_labels, keys))
    name = {NAME_LABEL: namespace} if namespace else {}
    return {**implied, **(stored or {}), **name}, stored is not None


def _pick_labels(obj: Raw, keys: list[str]) -> Mapping[str, str]:
    return {key: value for key, value in labels_of(obj).items() if key in keys}
