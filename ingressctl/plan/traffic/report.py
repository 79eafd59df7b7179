"""Build the traffic report of a preview, and group equal changes."""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping
from datetime import datetime
from typing import get_args

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.plan.manifests import overlay
from ingressctl.plan.preview.builder import Preview
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic import bystanders, comparison, restarts, service_urls, snapshots
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.checks import unknown_changes
from ingressctl.plan.traffic.model import ChangeKind, TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState


class TrafficReport(Record):
    """The effects of a change, and the routes that exist before and afterward."""

    changes: tuple[TrafficChange, ...]
    before: RoutingState
    after: RoutingState
    failures: tuple[Finding, ...] = ()
    """The changed objects whose routes could not be compared."""


class ChangeGroup(Record):
    """Changes that are equal apart from their owner's name and namespace."""

    kind: ChangeKind
    detail: str
    owners: tuple[Ref, ...]
    changes: tuple[TrafficChange, ...]


def build_report(
    preview: Preview,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    with_all_routes: bool = False,
) -> TrafficReport:
    """Compare the preview's base with its result.

    The report's states lack the routes of unaffected services, unless `with_all_routes` is set.
    """
    base = preview.overlay.base
    fresh = settings.fresh | {ref_of(obj) for obj in base if not overlay.is_live(obj)}
    settings = replace(settings, fresh=fresh)
    reader, is_serving = Reader(base, settings, providers=providers), settings.replaces_serving
    before = snapshots.simulate_base(preview, reader, now)
    after = snapshots.restore_unreconciled(preview)
    after = snapshots.apply_knative_changes(
        before, after, is_serving=is_serving, is_predicted=settings.is_predicted
    )
    followed = snapshots.list_followed(preview, after, is_serving=is_serving)
    restarted = tuple(restarts.iter_restarts(before, after, reader, now))
    if not with_all_routes:
        before, after = bystanders.leave_out(before, after, preview.changed, reader)

    def read(simulation: Simulation) -> RoutingState:
        tables = proxy_routes.build_tables(simulation, settings, providers, followed)
        current = Reader(simulation.snapshot, settings, providers=providers)
        return snapshots.read_state(current, tables, followed)

    previous, state = read(before), read(after)
    backends = state.backend_changes = BackendChanges(previous.reader, state.reader)
    routed = comparison.compare(previous, state)
    routed_owners = {item.owner for item in routed}
    changes = (
        *routed,
        *service_urls.iter_lost(service_urls.list_addresses(before), previous, state, backends),
        *service_urls.iter_new(service_urls.list_addresses(after), previous, state, routed_owners),
        *restarted,
    )
    # A failed reconcile emits nothing, but the controller keeps the owner's routes.
    failed = {ref for ref, _ in preview.errors}
    unknown = {item.source for table in state.tables for item in table.unknown}
    kept = (item for item in changes if item.owner not in failed and not _is_unsure(item, unknown))
    started = {ref[2:]: ref for ref in preview.simulation.started}
    annotated = (_add_waits(item, started) for item in kept) if started else kept
    failures = unknown_changes.check(previous, state, backends)
    return TrafficReport(tuple(annotated), previous, state, failures)


def _add_waits(change: TrafficChange, started: Mapping[tuple[str, str], Ref]) -> TrafficChange:
    """Name the starting workloads that the change sends requests to."""
    if change.after is None or change.kind not in ("backend", "weight", "new", "public"):
        return change
    # A revision's Service has the name of its Knative Service and a suffix.
    keys = (
        (service.namespace, name)
        for service in change.after.services
        if service.group_kind == SERVICE
        for name in (service.name, service.name.rpartition("-")[0])
    )
    return replace(
        change, waits_for=tuple(sorted({started[key] for key in keys if key in started}))
    )


def _is_unsure(change: TrafficChange, unknown: Container[Ref]) -> bool:
    """Return whether a URL may only appear lost because its route can no longer be read."""
    return change.kind == "lost" and bool(change.before and change.before.rule.source in unknown)


def group_changes(changes: Iterable[TrafficChange]) -> list[ChangeGroup]:
    """Group equal changes, most serious kind first. Public URLs lead each group."""
    grouped: dict[tuple[ChangeKind, str], list[TrafficChange]] = {}
    for change in sorted(changes, key=lambda item: not item.is_public):
        grouped.setdefault((change.kind, _generalize(change)), []).append(change)
    groups = (
        ChangeGroup(
            kind,
            detail if len({item.detail for item in items}) > 1 else items[0].detail,
            tuple(dict.fromkeys(item.owner for item in items)),
            tuple(items),
        )
        for (kind, detail), items in grouped.items()
    )
    order = get_args(ChangeKind)
    return sorted(groups, key=lambda group: (order.index(group.kind), -len(group.owners)))


def _generalize(change: TrafficChange) -> str:
    if change.kind not in ("backend", "weight", "mirror"):
        return change.detail
    text = f" {change.detail}"
    for end in "-.":
        text = text.replace(f" {change.owner.name}{end}", f" NAME{end}")
    for end in ":.":
        text = text.replace(f".{change.owner.namespace}{end}", f".NAMESPACE{end}")
    return text[1:]
