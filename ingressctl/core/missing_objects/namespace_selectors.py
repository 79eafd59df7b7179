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


def match(
    selector: Raw, namespace: str, reader: Reader, implied: Mapping[str, str] | None = None
) -> bool | None:
    """Return whether a selector matches a namespace, or None if that depends on unknown labels.

    `implied` has the labels that the platform puts on it. An unknown namespace is "".
    """
    stored = _read_labels(selector, namespace, reader)
    name = {NAME_LABEL: namespace} if namespace else {}
    labels = {**(implied or {}), **(stored or {}), **name}
    return selectors.match(selector, labels, lambda _: stored is not None)


def _read_labels(selector: Raw, namespace: str, reader: Reader) -> Mapping[str, str] | None:
    """Return the labels of a Namespace that a selector tests, or None if it is unknown."""
    keys = [*get_mapping(selector, "matchLabels")]
    keys += (str(item.get("key")) for item in list_items(selector, "matchExpressions"))
    return reader.project(Ref("", "Namespace", "", namespace), Bound(_pick_labels, keys))


def _pick_labels(obj: Raw, keys: list[str]) -> Mapping[str, str]:
    return {key: value for key, value in labels_of(obj).items() if key in keys}
