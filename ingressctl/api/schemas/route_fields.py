"""The valid field names of the routes, gateways and policies of Istio, Gateway API and Ingress.

Gateway API's experimental channel is included.
"""

from collections.abc import Mapping

from ingressctl.api.kinds import HTTP_PROXY
from ingressctl.api.refs import Kind
from ingressctl.api.schemas.acceptance import kinds
from ingressctl.api.schemas.acceptance.schema import Schema
from ingressctl.api.schemas.unknown_fields import (
    UNCHECKED,
    FieldTree,
    build_object_tree,
    build_tree,
)

__all__ = ["FIELD_TREES", "build_tree"]


def _build_field_tree(schema: Schema) -> FieldTree:
    """Return the field names that a schema knows."""
    if schema.each is not None:
        each = _build_field_tree(schema.each)
        return each if schema.type_name == "a list" else FieldTree(frozenset(), {}, each)
    if schema.type_name != "a mapping":
        return UNCHECKED
    children = {name: _build_field_tree(field) for name, field in schema.fields.items()}
    nested = {name: tree for name, tree in children.items() if tree is not UNCHECKED}
    return FieldTree(frozenset(children), nested)


FIELD_TREES: Mapping[Kind, FieldTree] = {
    kind: build_object_tree(_build_field_tree(kinds.load_schema(kind).schema.fields["spec"]))
    for kind in kinds.KINDS
    if kind != HTTP_PROXY  # its schema is partial
}
