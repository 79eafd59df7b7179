"""The format in which the generated data of a release has the fields of its CRDs.

Each type maps its fields to their types. A type is a kind, a scalar such as ``string``, ``object``
or ``any`` for content that the CRD leaves open, or the shortest path at which a struct occurs.
`LIST` and `MAP` are prefixes:

    "InferenceGraph.spec": {"nodes": "{}InferenceGraph.spec.nodes", "timeout": "integer"}
"""

from collections.abc import Mapping

Types = Mapping[str, Mapping[str, str]]

LIST, MAP = "[]", "{}"


def split_type(text: str) -> tuple[str, str]:
    """Return the prefixes of a type, and the type of its elements."""
    element = text.lstrip(LIST + MAP)
    return text.removesuffix(element), element
