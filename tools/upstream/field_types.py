"""Reduce the schemas of CRDs to the names and types of their fields.

A CRD repeats a type, such as a container, wherever it is used. The result has each type once, under
the shortest path at which it occurs. `ingressctl.api.formats.field_types` describes the format.
"""

import json
from collections import deque
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.formats.field_types import LIST, MAP, Types, split_type

Schema = Mapping[str, Any]

_OMITTED = ("apiVersion", "kind", "metadata", "status")


def extract(crds: Iterable[Mapping[str, Any]]) -> Types:
    """Return the types of the kinds. A kind has the fields of all its served versions."""
    roots: dict[str, Schema] = {}
    for crd in crds:
        kind = crd["spec"]["names"]["kind"]
        for version in crd["spec"].get("versions", ()):
            schema = version["schema"]["openAPIV3Schema"]
            roots[kind] = _merge(roots.get(kind, {}), schema)

    types: dict[str, dict[str, str]] = {}
    names: dict[str, str] = {}
    pending = deque(
        (kind, {key: value for key, value in root["properties"].items() if key not in _OMITTED})
        for kind, root in sorted(roots.items())
    )

    def name_type(schema: Schema, path: str) -> str:
        if "items" in schema:
            return LIST + name_type(schema["items"], path)
        if isinstance(schema.get("additionalProperties"), dict):
            return MAP + name_type(schema["additionalProperties"], path)
        if not schema.get("properties") or schema.get("x-kubernetes-preserve-unknown-fields"):
            return str(schema.get("type", "any"))
        outline = json.dumps(_outline(schema), sort_keys=True)
        if outline not in names:
            names[outline] = path
            pending.append((path, schema["properties"]))
        return names[outline]

    while pending:
        path, fields = pending.popleft()
        types[path] = {name: name_type(fields[name], f"{path}.{name}") for name in sorted(fields)}
    return dict(sorted(types.items()))


def _merge(first: Schema, second: Schema) -> Schema:
    merged = {**first, **second}
    for key in first.keys() & second.keys():
        if isinstance(first[key], dict) and isinstance(second[key], dict):
            merged[key] = _merge(first[key], second[key])
    return merged


def _outline(schema: Any) -> Any:
    """Return what makes two schemas the same type: their field names and the fields' types."""
    if not isinstance(schema, dict):
        return None
    fields = {name: _outline(inner) for name, inner in schema.get("properties", {}).items()}
    elements = _outline(schema.get("items") or schema.get("additionalProperties"))
    return [schema.get("type"), fields, elements]


def list_changes(old: Types, new: Types) -> Iterator[str]:
    """Yield a line for each field that is added, removed or retyped, at its shortest path."""
    kinds = [{name: name for name in types if "." not in name} for types in (old, new)]
    pending: deque[tuple[str, Mapping[str, str], Mapping[str, str]]] = deque()
    pending.append(("", kinds[0], kinds[1]))
    seen = set()
    while pending:
        prefix, before, after = pending.popleft()
        for name in sorted(before.keys() | after.keys()):
            if name not in before or name not in after:
                yield f"{'+' if name in after else '-'} {prefix}{name}"
                continue
            old_wrappers, old_type = split_type(before[name])
            new_wrappers, new_type = split_type(after[name])
            if old_type in old and new_type in new and old_wrappers == new_wrappers:
                if (old_type, new_type) not in seen:
                    seen.add((old_type, new_type))
                    pending.append((f"{prefix}{name}.", old[old_type], new[new_type]))
            elif before[name] != after[name]:
                yield f"~ {prefix}{name}: {before[name]} -> {after[name]}"
