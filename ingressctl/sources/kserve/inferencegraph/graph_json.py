"""Serialize a graph to the JSON that KServe passes to the router.

The output matches KServe's so that a take-over does not restart routers: fields are in KServe's
order, nodes are sorted, empty fields other than `resources` are omitted, quantities are canonical,
and characters are escaped as in Go. Kubernetes types (affinity, tolerations) keep their input
order, so an equivalent stored argument is reused as is.
"""

import json
from typing import Any

import msgspec

from ingressctl.api.calls import GRAPH_FLAG
from ingressctl.api.formats import quantities
from ingressctl.api.formats.mappings import get_mapping, parse_json
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.refs import Raw

_ESCAPED = str.maketrans(
    {character: f"\\u{ord(character):04x}" for character in ("<", ">", "&", "\u2028", "\u2029")}
)
_OMITEMPTY_FIELDS = frozenset({"steps", "tolerations", "nodeSelector", "scaleMetric"})


def serialize(spec: Spec, stored: Raw | None) -> str:
    """Return the graph as JSON, reusing the stored argument if it is equivalent."""
    fields: dict[str, Any] = msgspec.to_builtins(spec)
    nodes = {name: _omit_empty(node) for name, node in sorted(fields.pop("nodes").items())}
    resources = fields.pop("resources", {})
    document = {
        "nodes": nodes,
        "resources": _canonicalize_resources(resources),
        **_omit_empty(fields),
    }
    if not document.get("maxReplicas"):
        document.pop("maxReplicas", None)
    stored_json = get_stored_argument(stored)
    if stored_json and _parse_argument(stored_json) == document:
        return stored_json
    plain = json.dumps(document, separators=(",", ":"), ensure_ascii=False)
    return plain.translate(_ESCAPED)


def _canonicalize_resources(resources: dict[str, Any]) -> dict[str, Any]:
    """Format quantities as Go does, leaving resource claims unchanged."""
    canonical = quantities.canonicalize_resources(resources)
    return {
        **canonical,
        **{key: part for key, part in resources.items() if part and key not in canonical},
    }


def _omit_empty(value: dict[str, Any]) -> dict[str, Any]:
    return {key: inner for key, inner in value.items() if inner or key not in _OMITEMPTY_FIELDS}


def _parse_argument(argument: str) -> Any:
    parsed = parse_json(argument)
    if not isinstance(parsed, dict) or not isinstance(parsed.get("resources"), dict):
        return parsed
    return {**parsed, "resources": _canonicalize_resources(parsed["resources"])}


def get_stored_argument(stored: Raw | None) -> str:
    """Return the --graph-json value of a stored Deployment or Knative Service."""
    containers = get_mapping(stored, "spec", "template", "spec").get("containers")
    match containers[0].get("args") if containers else None:
        case [flag, text, *_] if flag == GRAPH_FLAG:
            return str(text)
    return ""
