"""Collect the rows of the route map: one for each gateway, host and owner."""

import re
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.refs import Ref
from ingressctl.cli.output import traffic_format, verdict
from ingressctl.cli.output.console import Colorizer, format_findings, pluralize
from ingressctl.cli.output.route_map import rules, summary
from ingressctl.core import findings as definitions
from ingressctl.core.access import policy
from ingressctl.core.results.outcome import Finding
from ingressctl.plan import route_diff
from ingressctl.plan.checks import finding_report
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.traffic import affected_requests
from ingressctl.plan.traffic.checks import harms
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.plan.traffic.report import TrafficReport
from ingressctl.plan.traffic.routing_state import RoutingState, format_backend
from ingressctl.plan.traffic.served_models import ServedModels


@dataclass
class _Row:
    """`notes` maps a text to its CSS class."""

    gateway: str
    host: str
    owner: str
    visibility: str
    access: str = ""
    lost: bool = False
    """Whether requests that the host answered before the change now fail."""
    rules: list[dict[str, Any]] = field(default_factory=list)
    tags: list[str] = field(default_factory=list)
    notes: dict[str, str] = field(default_factory=dict)
    sources: set[Ref] = field(default_factory=set)
    """The route objects with rules for the host. The page does not show them."""


class _Rows(dict[tuple[str, str, Ref], _Row]):
    """Rows by gateway, host and owner, created on first use."""

    def __init__(self, state: RoutingState) -> None:
        super().__init__()
        self._state = state

    def __missing__(self, key: tuple[str, str, Ref]) -> _Row:
        gateway, host, owner = key
        visibility = "public" if self._state.is_public(gateway) else "cluster-local"
        return self.setdefault(key, _Row(gateway or "default", host, str(owner), visibility))


def build(
    state: RoutingState,
    *,
    tags: Iterable[TagRoute],
    findings: tuple[Finding, ...],
    traffic: TrafficReport | None = None,
    include: Callable[[Ref], bool] = lambda _: True,
) -> dict[str, Any]:
    """Return the page's data. `include` selects routes by the object that defines them."""
    changes = tuple(route_diff.drop_grpc_twins(traffic.changes)) if traffic else ()
    rows = _Rows(state)
    models = traffic.models if traffic else ServedModels(state.reader)
    _add_routes(rows, state, models, include)
    _add_changes(rows, changes)
    _annotate(rows, state, tags, findings, traffic.changes if traffic else ())
    ordered = sorted(rows.values(), key=_rank_row)
    if traffic:
        services = summary.describe_change(traffic)
    else:
        services = summary.describe_state(state, models, include)
    return {
        "services": services,
        "summary": _summarize(ordered, changes, findings, is_preview=traffic is not None),
        "rows": [
            {key: value for key, value in vars(row).items() if key != "sources"} for row in ordered
        ],
        "caveat": " ".join(
            (verdict.format_caveat(findings), *verdict.format_idle_canaries(findings, traffic))
        ).strip(),
        "traffic": list(traffic_format.format_report(traffic, Colorizer(False))) if traffic else [],
        "findings": list(format_findings(findings, Colorizer(False))),
    }


def _add_routes(
    rows: _Rows, state: RoutingState, models: ServedModels, include: Callable[[Ref], bool]
) -> None:
    """Add the rules that the gateways serve, and the routes that they reject."""
    for served in rules.iter_rules(state):
        rule = served.rule
        if not include(rule.source):
            continue
        row = rows[served.gateway, served.host, state.find_owner(rule.source)]
        row.sources.add(rule.source)
        if (described := _describe_rule(served, state, models)) not in row.rules:
            row.rules.append(described)
        if rule.access:
            label = "protected" if rule.access.requires_credentials else "limited"
            row.access = f"{label}: {policy.describe(rule.access)}"
    refusals = (refusal for table in state.tables for refusal in table.refusals)
    for refusal in refusals:
        for host in (refusal.hosts or ("*",)) if include(refusal.source) else ():
            row = rows[refusal.entry, host, state.find_owner(refusal.source)]
            row.notes[f"Rejected: {refusal.reason}"] = "error"


def _add_changes(rows: _Rows, changes: Iterable[TrafficChange]) -> None:
    """Note each change on its row. A host that is lost gets a row without rules."""
    for change in changes:
        if destination := change.after or change.before:
            row = rows[destination.gateway, change.host, change.owner]
            subject = change.selector or affected_requests.format_for_list(change)
            text = subject if change.kind == "lost" else change.detail or subject
            if change.kind == "lost" and change.detail and not change.selector:
                text += f" ({change.detail})"
            row.notes[f"{traffic_format.get_title(change)}: {text}"] = change.kind
            row.lost |= change.kind == "lost"


def _rank_row(row: _Row) -> tuple[bool, bool, bool, bool, str, str]:
    """Sort lost URLs first, then other harms, then other changes and findings."""
    is_harmed = any(kind in route_diff.HARMFUL_KINDS for kind in row.notes.values())
    is_public = row.visibility == "public"
    return (not row.lost, not is_harmed, not row.notes, not is_public, row.gateway, row.host)


def _summarize(
    rows: list[_Row],
    changes: tuple[TrafficChange, ...],
    findings: tuple[Finding, ...],
    *,
    is_preview: bool,
) -> str:
    """Return the line below the table of services."""
    served = [row for row in rows if row.rules]
    totals = (
        f"{pluralize(len({row.host for row in served}), 'host')} at "
        f"{pluralize(len({row.gateway for row in served}), 'gateway')}; "
        f"{pluralize(finding_report.count(findings, 'error'), 'error')}, "
        f"{pluralize(finding_report.count(findings, 'warning'), 'warning')}"
    )
    return f"No route changes were found. {totals}" if is_preview and not changes else totals


def _describe_rule(
    served: rules.ServedRule, state: RoutingState, models: ServedModels
) -> dict[str, Any]:
    rule, host = served.rule, served.host
    return {
        "matches": served.name_matches(),
        "backends": rules.list_backends(served, state, models),
        "details": [
            *(f"continues at {name}" for name in state.list_next_hosts(rule, host)),
            *(f"mirrors {share:.0%} to {format_backend(split)}" for split, share in rule.mirrors),
            *filter(None, (rule.timeout and f"timeout {rule.timeout}", rule.note)),
        ],
    }


def _annotate(
    rows: _Rows,
    state: RoutingState,
    tags: Iterable[TagRoute],
    findings: tuple[Finding, ...],
    changes: tuple[TrafficChange, ...],
) -> None:
    tags_by_host: dict[tuple[str, Ref], set[str]] = {}
    for tag in tags:
        tags_by_host.setdefault((tag.host, tag.service), set()).add(tag.tag)
    by_owner: dict[Ref, list[_Row]] = {}
    for (_, host, owner), row in rows.items():
        row.tags = sorted(tags_by_host.get((host, owner), ()))
        by_owner.setdefault(owner, []).append(row)
    changed: dict[tuple[str, Ref], set[tuple[str, bool]]] = {}
    for change in changes:
        key = (harms.FINDING_CODES.get(change.kind, ""), change.owner)
        changed.setdefault(key, set()).add((change.host, change.is_public))
    for finding in findings:
        is_harm = finding.code in harms.FINDING_CODES.values()
        if not (is_harm or definitions.is_warning_or_error(finding)):
            continue
        text = f"{finding.code}: {definitions.format_message(finding)}"
        for ref in finding.refs:
            owner = state.find_owner(ref)
            hosts = changed.get((finding.code, owner), ())
            for row in _select_rows(by_owner.get(owner, []), ref, text, hosts):
                row.notes[text] = definitions.get_level(finding)


def _select_rows(
    rows: list[_Row], ref: Ref, text: str, changed: Collection[tuple[str, bool]]
) -> list[_Row]:
    """Return the rows of an owner that a finding about `ref` concerns.

    These are the `changed` hosts that it sums up, or else those that its text names, or else those
    of the route object that it is about. Any other finding concerns the whole owner.
    """
    if changed:
        return [row for row in rows if (row.host, row.visibility == "public") in changed]
    words = {word.rstrip(".") for word in re.findall(r"[\w*.-]+", text.lower())}
    named = [row for row in rows if row.host in words]
    return named or [row for row in rows if ref in row.sources] or rows
