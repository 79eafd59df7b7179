"""Check that no hop on a request's path times out before the hop behind it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import pairwise

from ingressctl.api.refs import Ref
from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.explain.model import Leaf


def check(leaf: Leaf) -> Iterator[Finding]:
    """Report hops that time out sooner than the next hop."""
    known = [limit for limit in leaf.timeouts if limit.seconds is not None]
    rule = next((attempt for attempt in leaf.attempts), None)
    for earlier, later in pairwise(known):
        assert earlier.seconds is not None
        assert later.seconds is not None
        if earlier.seconds < later.seconds and rule is not None:
            yield Finding.of(
                codes.EARLIER_TIMEOUT_SHORTER,
                *_list_route_refs(leaf),
                tight=earlier.where,
                limit=earlier.text,
                patient=later.where,
                longer=later.text,
            )


def _list_route_refs(leaf: Leaf) -> Iterable[Ref]:
    return (a.answer.rule.source for a in leaf.attempts if hasattr(a.answer, "rule"))
