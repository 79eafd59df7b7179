"""Compare the steps of an InferenceGraph and their shares. Its router applies them, not a route."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.formats.messages import masking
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
    match: str = "steps"
    """The branch of a Switch to which the shares apply."""
    detail: str = ""
    """A description of the change, if it affects more than targets and shares."""

    def describe(self) -> str:
        """Return the change as the traffic report words it."""
        shares = format_shift(self.before, self.after)
        return self.detail or (shares if self.match == "steps" else f"{self.match}: {shares}")


def iter_changes(edited: Iterable[Ref], before: Reader, after: Reader) -> Iterator[TrafficChange]:
    """Yield a change for each node that calls other targets, or calls them in another way."""
    for ref in sorted(edited):
        for shift in list_shifts(ref, before, after):
            yield TrafficChange("step", ref, shift.subject, shift.describe())


def list_shifts(ref: Ref, before: Reader, after: Reader) -> list[NodeShift]:
    """Return the changed nodes of a graph. Any other object has none, and neither has a new one."""
    if ref.group_kind != inferencegraphs.KIND:
        return []
    old_spec, new_spec = get_mapping(before.get(ref), "spec"), get_mapping(after.get(ref), "spec")
    shifts: list[NodeShift] = []
    for name, node in get_mapping(new_spec, "nodes").items():
        old = get_mapping(old_spec, "nodes", name)
        if old and old != node:
            shifts += _compare_node(f"node {name}", old, get_mapping(node))
    if old_spec and new_spec and old_spec.get("routerTimeouts") != new_spec.get("routerTimeouts"):
        shifts.append(NodeShift("every node", (), (), detail="routerTimeouts changes"))
    return shifts


def _compare_node(subject: str, old: Raw, new: Raw) -> list[NodeShift]:
    """Compare the shares of each branch. Name the edits whose effect depends on the requests."""
    before, after = _map_branches(old), _map_branches(new)
    shifts = [
        NodeShift(subject, before.get(match, ()), after.get(match, ()), match)
        for match in before | after
        if before.get(match) != after.get(match)
    ]
    if shifts:
        return shifts
    fields = ", ".join(dict.fromkeys(_iter_edited_fields(old, new)))
    detail = f"other {fields}; the effect on requests is not compared"
    return [NodeShift(subject, (), (), detail=detail)] if fields else []


def _iter_edited_fields(old: Raw, new: Raw) -> Iterator[str]:
    if old.get("routerType") != new.get("routerType"):
        yield "routerType"
    old_steps, new_steps = list_items(old, "steps"), list_items(new, "steps")
    if get_text(new, "routerType") == "Splitter":  # its order does not matter
        old_steps, new_steps = (
            sorted(old_steps, key=_name_target),
            sorted(new_steps, key=_name_target),
        )
    if list(map(_name_target, old_steps)) != list(map(_name_target, new_steps)):
        yield "order of steps"
        return
    for before, after in zip(old_steps, new_steps, strict=True):
        yield from (key for key in {**before, **after} if before.get(key) != after.get(key))


def _map_branches(node: Raw) -> dict[str, Shares]:
    """Return the targets of each condition of a Switch. Any other node has one branch."""
    if get_text(node, "routerType") != "Switch":
        return {"steps": _compute_shares(node)}
    branches: dict[str, Shares] = {}
    for step in get_list(node, "steps"):
        condition = get_text(step, "condition")
        match = f"if {masking.mask_text(condition)}" if condition else "no condition"
        branches.setdefault(match, ((_name_target(step), 100),))  # the first match wins
    return branches


def _compute_shares(node: Raw) -> Shares:
    router_type = get_text(node, "routerType")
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
