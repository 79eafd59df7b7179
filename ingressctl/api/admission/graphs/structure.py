"""Validation of graph topology: dangling references, cycles, size and reachability.

Traversal is iterative because user-supplied graphs can be arbitrarily deep.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api.admission.graphs import locations
from ingressctl.api.admission.graphs.locations import StepLocation
from ingressctl.api.kserve.inferencegraphs import ROOT, Spec
from ingressctl.api.refusals import Differs, FieldError
from ingressctl.api.switches import Switch

MAX_DEPTH = 64
"""Maximum nesting depth of nodes."""

MAX_CALLS = 10_000
"""Maximum number of calls per request. Reusing nodes multiplies the calls."""

Edge = tuple[StepLocation, str, str]
"""A step, the path of its nodeName field, and the name of the target node."""


def validate(spec: Spec, *, differs: Differs) -> Iterator[FieldError]:
    """Reject empty nodes, dangling references, cycles and oversized graphs."""
    if differs(Switch.GRAPH_REQUIRE_STEPS):
        yield from _find_empty_nodes(spec)
    if differs(Switch.GRAPH_VALIDATE_REFERENCES):
        yield from _find_dangling_references(spec)
    if differs(Switch.GRAPH_REJECT_CYCLES):
        order, loops = _sort_topologically(spec)
        yield from loops
        if not loops:
            yield from _validate_size(spec, order)


def find_unreachable(spec: Spec) -> Iterator[FieldError]:
    """Yield a warning for each node that cannot be reached from the root."""
    reached, pending = {ROOT}, [ROOT]
    while pending:
        for _, _, target in iter_edges(spec, pending.pop()):
            if target not in reached:
                reached.add(target)
                pending.append(target)
    for name, _ in locations.iter_nodes(spec):
        if name not in reached:
            yield FieldError(
                f'node "{name}" is never reached: no step reachable from {ROOT} refers to it',
                locations.format_node_path(name),
                "remove it, or refer to it in a step's nodeName",
                Switch.GRAPH_WARNINGS,
            )


def iter_edges(spec: Spec, name: str) -> Iterator[Edge]:
    """Yield a node's references to other nodes. An unknown node has none."""
    node = spec.nodes.get(name)
    if node is None:
        return
    for location in locations.iter_node_steps(name, node):
        if location.step.nodeName:
            yield location, f"{location.path}.nodeName", location.step.nodeName
        fallback = location.step.fallback
        if fallback is not None and fallback.nodeName:
            yield location, f"{location.path}.fallback.nodeName", fallback.nodeName


def _find_empty_nodes(spec: Spec) -> Iterator[FieldError]:
    for name, node in locations.iter_nodes(spec):
        if not node.steps:
            yield FieldError(
                f'node "{name}" has no steps, so it cannot produce a response',
                f"{locations.format_node_path(name)}.steps",
                "add a step, or remove the node",
                Switch.GRAPH_REQUIRE_STEPS,
            )


def _find_dangling_references(spec: Spec) -> Iterator[FieldError]:
    for name, _ in locations.iter_nodes(spec):
        for location, path, target in iter_edges(spec, name):
            if target not in spec.nodes:
                yield FieldError(
                    f'{location} names the node "{target}", which the graph does not have',
                    path,
                    f"use one of {_format_names(spec.nodes)}, or add the node",
                    Switch.GRAPH_VALIDATE_REFERENCES,
                )


def _format_names(names: Iterable[str]) -> str:
    known = sorted(names)
    return ", ".join(known[:8]) + (" ..." if len(known) > 8 else "")


def _sort_topologically(spec: Spec) -> tuple[list[str], list[FieldError]]:
    """Return the nodes with targets before their callers, and an error for each cycle."""
    order: list[str] = []
    loops: list[FieldError] = []
    done: set[str] = set()
    for start in [ROOT, *sorted(spec.nodes)]:
        if start not in done and start in spec.nodes:
            _walk_from(start, spec, done, order, loops)
    return order, loops


def _walk_from(
    start: str, spec: Spec, done: set[str], order: list[str], loops: list[FieldError]
) -> None:
    chain = {start: iter_edges(spec, start)}  # insertion order makes this the DFS stack
    while chain:
        name = next(reversed(chain))
        for location, path, target in chain[name]:
            if target in chain:
                loops.append(_reject_cycle(location, path, [*chain], target))
            elif target not in done and target in spec.nodes:
                chain[target] = iter_edges(spec, target)
                break
        else:
            del chain[name]
            done.add(name)
            order.append(name)


def _reject_cycle(location: StepLocation, path: str, chain: list[str], target: str) -> FieldError:
    names = [*chain[chain.index(target) :], target]
    cycle = " -> ".join(names if len(names) <= 12 else [*names[:6], "...", *names[-5:]])
    return FieldError(
        f"{location} closes a loop: {cycle}; a request would never finish",
        path,
        "target a service, or a node that does not lead back to this one",
        Switch.GRAPH_REJECT_CYCLES,
    )


def _validate_size(spec: Spec, order: list[str]) -> Iterator[FieldError]:
    """Check the depth and call count. `order` lists targets before their callers."""
    depth: dict[str, int] = {}
    calls: dict[str, int] = {}
    for name in order:
        inner = [target for _, _, target in iter_edges(spec, name) if target in depth]
        depth[name] = 1 + max((depth[target] for target in inner), default=0)
        calls[name] = _count_calls(spec, name, calls)
    if depth.get(ROOT, 0) > MAX_DEPTH:
        yield FieldError(
            f"nodes are nested {depth[ROOT]} levels deep; the limit is {MAX_DEPTH}",
            "spec.nodes",
            "merge single-step nodes into their parents",
            Switch.GRAPH_REJECT_CYCLES,
        )
    if calls.get(ROOT, 0) > MAX_CALLS:
        yield FieldError(
            f"one request could cause more than {MAX_CALLS} calls, because reused nodes "
            "are nested inside other reused nodes",
            "spec.nodes",
            "reduce the number of steps that refer to the same node",
            Switch.GRAPH_REJECT_CYCLES,
        )


def _count_calls(spec: Spec, name: str, calls: dict[str, int]) -> int:
    """Return a node's worst-case calls per request, capped just above the limit."""
    node = spec.nodes[name]
    per_step = []
    for step in node.steps or ():
        step_calls = calls.get(step.nodeName, 1)
        fallback_calls = calls.get(step.fallback.nodeName, 1) if step.fallback else 0
        per_step.append(step_calls + fallback_calls)
    runs_one_step = node.routerType in ("Switch", "Splitter")
    maximum = max(per_step, default=0) if runs_one_step else sum(per_step)
    return min(maximum, MAX_CALLS + 1)
