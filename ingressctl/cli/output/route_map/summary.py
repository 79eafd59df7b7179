"""Build the table that opens the route map: a row for each service, with its models and shares."""

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from ingressctl.api.refs import Ref
from ingressctl.cli.output import traffic_format
from ingressctl.cli.output.route_map import rules
from ingressctl.cli.output.route_map.rules import Backend, ServedRule
from ingressctl.plan import route_diff
from ingressctl.plan.traffic import graph_shares, rule_names
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.plan.traffic.report import TrafficReport
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.plan.traffic.served_models import ModelChange, ServedModels
from ingressctl.sources import registry

Row = dict[str, Any]


class _Splits:
    """Finds how each owner's ordinary requests are divided in one state."""

    def __init__(self, state: RoutingState, models: ServedModels) -> None:
        self._state, self._models = state, models
        self.rules: dict[Ref, list[ServedRule]] = {}
        for served in rules.iter_rules(state):
            self.rules.setdefault(state.find_owner(served.rule.source), []).append(served)

    def find(self, owner: Ref) -> dict[str, Backend]:
        """Return the backends of the main host, and those of a predictor behind a transformer."""
        ranked = sorted(self.rules.get(owner, ()), key=self._rank)
        of_predictor = [item for item in ranked if item.host.startswith(f"{owner.name}-predictor")]
        found: dict[str, Backend] = {}
        for served in (*ranked[:1], *of_predictor[:1]):
            backends = rules.list_backends(served, self._state, self._models)
            for backend in backends:  # two tags can name the same revision
                percent = sum(other.percent for other in backends if other.name == backend.name)
                found.setdefault(backend.name, backend._replace(percent=percent))
        return found

    def _rank(self, served: ServedRule) -> tuple[bool, bool, bool, int]:
        """Prefer a public rule that forwards any request. A tag makes a host longer."""
        has_conditions = rule_names.ANY_REQUEST not in served.name_matches()
        is_private = not self._state.is_public(served.gateway)
        return bool(served.rule.status), has_conditions, is_private, len(served.host)


def describe_state(
    state: RoutingState, models: ServedModels, include: Callable[[Ref], bool]
) -> list[Row]:
    """Return a row for each service that has an included route."""
    splits, rows = _Splits(state, models), []
    for owner in sorted(splits.rules):
        is_included = any(include(served.rule.source) for served in splits.rules[owner])
        if is_included and owner.group_kind in registry.BY_KIND:
            backends = [
                _build_line(name, owner, model, None, percent)
                for name, percent, model in splits.find(owner).values()
            ]
            rows.append({"name": str(owner), "changes": {}, "backends": backends})
    return rows


def describe_change(traffic: TrafficReport) -> list[Row]:
    """Return a row for each object whose traffic changes, the most serious first."""
    before = _Splits(traffic.before, traffic.models.earlier or traffic.models)
    after = _Splits(traffic.after, traffic.models)
    rows: list[Row] = []
    for owner, changes in route_diff.group_by_owner(traffic).items():
        titles = traffic_format.group_by_title(changes)
        lines = list(_compare_steps(owner, changes, traffic))
        if not lines:
            lines += _compare(owner, before.find(owner), after.find(owner))
        if all(line["before"] == line["after"] for line in lines):
            lines = list(_compare_shifted_rule(owner, changes, traffic)) or lines
        rows.append(
            {
                "name": str(owner),
                "changes": {title: group[0].kind for title, group in titles.items()},
                "backends": lines or list(_compare_workloads(owner, changes, traffic)),
            }
        )
    return sorted(
        rows, key=lambda row: min(map(traffic_format.ORDERED_TITLES.index, row["changes"]))
    )


def _compare(owner: Ref, before: dict[str, Backend], after: dict[str, Backend]) -> Iterator[Row]:
    for name in before | after:
        absent = Backend(name, 0, "")
        old, new = before.get(name, absent), after.get(name, absent)
        change = ModelChange(old.model, new.model)
        model = str(change) if change.is_known else ""
        yield _build_line(name, owner, model, old.percent, new.percent)


def _compare_shifted_rule(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport
) -> Iterator[Row]:
    """Yield the backends of the first rule whose weights shift, which need not be the main one."""
    change = next((change for change in changes if change.kind == "weight"), None)
    if change and change.before and change.after:
        old, new = dict(change.before.backends), dict(change.after.backends)
        models = traffic.models.compare(change)
        for name in old | new:
            yield _build_line(
                name, owner, str(models.get(name, "")), old.get(name, 0), new.get(name, 0)
            )


def _compare_steps(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport
) -> Iterator[Row]:
    """Yield the targets of a graph's changed nodes, which are more informative than its router."""
    for shift in graph_shares.list_shifts(owner, traffic.before.reader, traffic.after.reader):
        old, new = dict(shift.before), dict(shift.after)
        models = route_diff.compare_models(changes, traffic)
        for name in old | new:
            label, model = f"{shift.subject}: {name}", str(models.get(name, ""))
            yield _build_line(label, owner, model, old.get(name, 0), new.get(name, 0))


def _compare_workloads(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport
) -> Iterator[Row]:
    """Yield the replaced models of a service that has no route, and so no known shares."""
    for name, model in route_diff.compare_models(changes, traffic).items():
        yield _build_line(name, owner, str(model), None, None)


def _build_line(
    name: str, owner: Ref, model: str, before: float | None, after: float | None
) -> Row:
    return {
        "name": rule_names.shorten_backends(name, owner),
        "model": model,
        "before": before,
        "after": after,
    }
