"""Report rules whose weights are negative or do not add up to 100.

The routes are not modified. Gateways normalize weights by their sum, so the actual split would
differ from the configured one.
"""

from collections.abc import Iterator

from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.model import Route, Rule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes


def apply(
    routes: tuple[Route, ...], reads: Reader
) -> tuple[tuple[Route, ...], tuple[Finding, ...]]:
    """Return the routes unchanged, with a finding for each rule with invalid weights."""
    return routes, tuple(dict.fromkeys(_check_weights(routes)))


def _check_weights(routes: tuple[Route, ...]) -> Iterator[Finding]:
    for route in routes:
        for group in route.groups:
            for rule in group.rules:
                if len(rule.splits) == 1 and rule.splits[0].weight is None:
                    continue
                total = total_weight(rule)
                negative = any((split.weight or 0) < 0 for split in rule.splits)
                if total not in (None, FULL_PERCENT) or negative:
                    weights = ", ".join(str(split.weight or 0) for split in rule.splits)
                    yield Finding.of(
                        codes.INVALID_TRAFFIC_WEIGHTS,
                        route.owner.ref,
                        rule=rule.name,
                        weights=weights,
                    )


def total_weight(rule: Rule) -> int | None:
    """Return the sum of a rule's weights, or None if no backend has one."""
    weights = [split.weight for split in rule.splits if split.weight is not None]
    return sum(weights) if weights else None
