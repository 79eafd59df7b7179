"""Check that no hop on a request's path times out before the hop behind it."""

from collections.abc import Iterator
from itertools import pairwise

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.explain import hop_timeouts
from ingressctl.plan.explain.hints import addressees
from ingressctl.plan.explain.model import Leaf


def check(leaf: Leaf) -> Iterator[Finding]:
    """Report hops that time out sooner than the next hop."""
    known = [(limit.seconds, limit) for limit in leaf.timeouts if limit.seconds is not None]
    for (earlier_seconds, earlier), (later_seconds, later) in pairwise(known):
        if earlier_seconds < later_seconds and leaf.attempts:
            yield Finding.of(
                codes.EARLIER_TIMEOUT_SHORTER,
                *(hop.rule.source for hop in leaf.hops),
                earlier=earlier.where,
                limit=earlier.text,
                later=later.where,
                longer=later.text,
            )


def check_callers(leaf: Leaf, snapshot: Snapshot) -> Iterator[Finding]:
    """Report a transformer, explainer or graph that times out before a model that it calls."""
    limit = hop_timeouts.find_shortest(leaf)
    if not (limit and limit.seconds and _may_call_models(leaf, snapshot)):
        return
    owner = addressees.find_reached(leaf, snapshot)
    if owner is None:
        return
    caller = addressees.find_component(leaf, ref_of(owner), snapshot)
    if kind_of(owner) == inferencegraphs.KIND:
        caller, path, callees = "graph", ["spec"], dict(_iter_steps(owner, snapshot))
    elif caller in hop_timeouts.CALLERS:
        path, callees = ["spec", caller], {"the predictor": get_mapping(owner, "spec", "predictor")}
    else:
        return
    # If the caller's own timeout is long enough, a route is at fault, which has its own finding.
    allowed = max(limit.seconds, _get_timeout(get_mapping(owner, *path)))
    for callee, component in callees.items():
        if _get_timeout(component) > allowed:
            yield Finding.of(
                codes.CALLER_TIMEOUT_TOO_SHORT,
                ref_of(owner),
                caller=caller,
                limit=f"{allowed:g}s",
                callee=callee,
                wanted=_get_timeout(component),
                field=".".join((*path, "timeout")),
            )


def _may_call_models(leaf: Leaf, snapshot: Snapshot) -> bool:
    """Return whether a backend may be a transformer, an explainer or a graph's router.

    Ruling out predictors by name saves finding the owner of most backends.
    """
    if (target := leaf.service) is None:
        return False
    is_caller = any(caller in target.name for caller in hop_timeouts.CALLERS)
    return is_caller or snapshot.has_any(inferencegraphs.KIND, target.namespace)


def _iter_steps(graph: Raw, snapshot: Snapshot) -> Iterator[tuple[str, Raw]]:
    """Yield each service that a graph names, with the component that receives its calls."""
    for node in get_mapping(graph, "spec", "nodes").values():
        for step in list_items(node, "steps"):
            ref = Ref(
                *inferenceservices.KIND, ref_of(graph).namespace, get_text(step, "serviceName")
            )
            spec = get_mapping(snapshot.get(ref), "spec")
            yield str(ref), get_mapping(spec, "transformer") or get_mapping(spec, "predictor")


def _get_timeout(spec: Raw) -> int:
    timeout = spec.get("timeout")
    return timeout if isinstance(timeout, int) else 0
