"""Report how each service splits its untagged requests, whenever that changes."""

from collections.abc import Iterable, Iterator, Mapping

from ingressctl.api.refs import Ref
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.model import Route, Rule, Service
from ingressctl.plan.routing.proxy_routes import RoutesByOwner

Weights = Mapping[str, int]
"""The percentage of each backend, by the name of its Service or revision."""


class WeightLog:
    """Remembers the weights that are being served."""

    def __init__(self) -> None:
        self._served: dict[Ref, Weights] = {}

    def update(self, routes: RoutesByOwner) -> Iterator[str]:
        """Yield a line for each service whose weights change, or that starts with a split."""
        previous = self._served
        self._served = {owner: _read_weights(owned) for owner, owned in routes.items()}
        for owner, weights in self._served.items():
            before = previous.get(owner)
            is_split = len(weights) > 1
            has_changed = (weights != before) if before else is_split
            if weights and has_changed:
                shares = ", ".join(f"{name} {percent}%" for name, percent in weights.items())
                yield f"weights of {owner.name}: {shares}"


def _read_weights(routes: Iterable[Route]) -> Weights:
    """Return the weights of the first rule that ordinary requests take to a model's pods."""
    rules = (rule for route in routes for group in route.groups for rule in group.rules)
    rule = next(filter(_is_default_split, rules), None)
    weights: dict[str, int] = {}
    for split in rule.splits if rule else ():
        if isinstance(split.target, Service):
            percent = FULL_PERCENT if split.weight is None else split.weight
            weights[split.target.name] = weights.get(split.target.name, 0) + percent
    return weights


def _is_default_split(rule: Rule) -> bool:
    if rule.tag or rule.pinned or any(match.headers for match in rule.matches):
        return False
    return any(split.role in ("stable", "revision") for split in rule.splits)
