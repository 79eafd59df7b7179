"""Compare the shares of an InferenceGraph's steps. Its router applies them, not a route."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.formats import masking
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.snapshot import Reader
from ingressctl.plan.traffic.model import Shares, TrafficChange, format_shift

_TARGET_LABELS = {"serviceUrl": "", "serviceName": "", "graphName": "graph ", "nodeName": "node "}
"""The fields that name a step's target, in order of precedence, with a prefix for the name."""


class NodeShift(NamedTuple):
    """The percentage of a node's requests that each target gets, before and after a change."""

    subject: str
    before: Shares
    after: Shares


def iter_changes(edited: Iterable[Ref], before: Reader, after: Reader) -> Iterator[TrafficChange]:
    """Yield a change for each node that calls other targets, or calls them in other shares."""
    for ref in sorted(edited):
        for shift in list_shifts(ref, before, after):
            yield TrafficChange("step", ref, shift.subject, format_shift(shift.before, shift.after))


def list_shifts(ref: Ref, before: Reader, after: Reader) -> list[NodeShift]:
    """Return the changed nodes of a graph. Any other object has none, and neither has a new one."""
    if ref.group_kind != inferencegraphs.KIND:
        return []
    old_nodes = get_mapping(before.get(ref), "spec", "nodes")
    shifts = []
    for name, node in get_mapping(after.get(ref), "spec", "nodes").items():
        old, new = _compute_shares(get_mapping(old_nodes, name)), _compute_shares(get_mapping(node))
        if old and new and old != new:
            shifts.append(NodeShift(f"node {name}", old, new))
    return shifts


def _compute_shares(node: Raw) -> Shares:
    """Return a node's targets with their shares, or nothing if those depend on the requests."""
    router_type = get_text(node, "routerType")
    if router_type == "Switch":
        return ()
    shares: dict[str, float] = {}
    for step in get_list(node, "steps"):
        target, weight = _name_target(step), get_mapping(step).get("weight")
        if router_type != "Splitter":  # a Sequence or an Ensemble calls every step
            shares[target] = 100
        elif isinstance(weight, int):
            shares[target] = shares.get(target, 0) + weight
    return tuple(sorted(shares.items()))


def _name_target(step: object) -> str:
    for field, label in _TARGET_LABELS.items():
        if name := get_text(step, field):
            return label + masking.mask_text(name)
    return "none"
