"""Evaluate a label selector for a Namespace that the snapshot may lack.

Namespaces are often created outside the repository that deploys into them, and the controller does
not watch them. An absent one therefore has unknown labels, except the one that holds its name.
"""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core.projections import Bound
from ingressctl.core.snapshot import Reader

NAME_LABEL = "kubernetes.io/metadata.name"


def match(selector: Raw, namespace: str, reader: Reader) -> bool | None:
    """Return whether a selector matches a namespace, or None if that depends on unknown labels."""
    stored = read_labels(selector, namespace, reader)
    labels = {**(stored or {}), NAME_LABEL: namespace}
    return match_labels(selector, labels, is_complete=stored is not None)


def read_labels(selector: Raw, namespace: str, reader: Reader) -> Mapping[str, str] | None:
    """Return the labels of a Namespace that a selector tests, or None if it is unknown."""
    keys = [*get_mapping(selector, "matchLabels")]
    keys += (str(item.get("key")) for item in list_items(selector, "matchExpressions"))
    return reader.project(Ref("", "Namespace", "", namespace), Bound(_pick_labels, keys))


def _pick_labels(obj: Raw, keys: list[str]) -> Mapping[str, str]:
    return {key: value for key, value in labels_of(obj).items() if key in keys}


def match_labels(
    selector: Raw, labels: Mapping[str, str], *, is_complete: bool = True
) -> bool | None:
    """Evaluate a selector. Unless `is_complete`, there may be other labels than these."""
    required = (selector.get("matchLabels") or {}).items()
    expressions = (
        *({"key": key, "operator": "In", "values": [value]} for key, value in required),
        *(selector.get("matchExpressions") or ()),
    )
    known = [
        expression for expression in expressions if is_complete or expression.get("key") in labels
    ]
    if not all(
        _is_satisfied(expression, labels.get(str(expression.get("key")))) for expression in known
    ):
        return False
    return True if len(known) == len(expressions) else None


def _is_satisfied(expression: Raw, value: str | None) -> bool:
    """Return whether a label's value, or None for no label, satisfies a match expression."""
    operator, values = str(expression.get("operator")), expression.get("values") or ()
    if operator in ("In", "NotIn"):
        return (value in values) == (operator == "In")
    return (value is not None) == (operator == "Exists")
