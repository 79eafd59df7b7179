"""Build the traffic report of a preview, and group equal changes."""

from collections.abc import Container, Iterable, Iterator, Mapping
from datetime import datetime
from typing import get_args

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.plan.manifests import overlay
from ingressctl.plan.preview.builder import ObjectChanges
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic import (
    comparison,
    graph_shares,
    llm_selectors,
    restarts,
    service_urls,
    snapshots,
    unaffected_services,
    unready_canaries,
)
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.checks import (
    gateway_moves,
    mode_changes,
    started_rollouts,
    stopped_pods,
    unknown_changes,
)
from ingressctl.plan.traffic.model import ChangeKind, TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.plan.traffic.served_models import ServedModels
from ingressctl.plan.traffic.unready_canaries import UnreadyCanary


class TrafficReport(Record):
    """The effects of a change, and the routes that exist before and afterward."""

    changes: tuple[TrafficChange, ...]
    before: RoutingState
    after: RoutingState
    models: ServedModels
    """The models of the backends after the change, which also knows those before it."""
    failures: tuple[Finding, ...] = ()
    """The changed objects whose routes could not be compared."""
    unready: tuple[UnreadyCanary, ...] = ()
    """The canaries of the affected services that get no traffic after the change."""
    risks: tuple[Finding, ...] = ()
    """Findings for the transition between the two states, and for what follows it."""


class ChangeGroup(Record):
    """Changes that are equal apart from their owner's name and namespace."""

    kind: ChangeKind
    detail: str
    owners: tuple[Ref, ...]
    changes: tuple[TrafficChange, ...]


def build_report(
    preview: ObjectChanges,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    with_all_routes: bool = False,
) -> TrafficReport:
    """Compare the preview's base with its result.

    The report's states lack the routes of unaffected services, unless `with_all_routes` is set.
    """
    # Complete both snapshots, so that they differ only by the effects of the change.
    base = preview.overlay.base
    fresh = settings.fresh | {ref_of(obj) for obj in base if not overlay.is_live(obj)}
    settings = replace(settings, fresh=fresh)
    reader = Reader(base, preview.overlay.to_base_settings(settings), providers=providers)
    before = snapshots.simulate_base(preview, reader, now)
    after = snapshots.restore_unreconciled(preview)
    after = snapshots.apply_knative_changes(before, after, settings)
    followed = snapshots.list_followed(preview, after, settings)
    restarted = tuple(restarts.iter_restarts(before, after, reader, settings, now))

    # Read the route tables, which is the main cost.
    if not with_all_routes:
        before, after = unaffected_services.leave_out(before, after, preview.changed, reader)

    def read(simulation: Simulation, settings: Settings) -> RoutingState:
        tables = proxy_routes.build_tables(simulation, settings, providers, followed)
        current = Reader(simulation.snapshot, settings, providers=providers)
        return snapshots.read_state(current, tables, followed)

    old, new = read(before, reader.settings), read(after, settings)

    # Compare the routes, and the in-cluster addresses that need none.
    backends = new.backend_changes = BackendChanges(old.reader, new.reader)
    routed = comparison.compare(old, new)
    routed_owners = {change.owner for change in routed}
    direct = (
        *service_urls.list_addresses(before).items(),
        *service_urls.iter_unpublished(old, routed),
    )
    changes = (
        *llm_selectors.annotate(routed, old, new),
        *service_urls.iter_lost(direct, old, new, backends),
        *service_urls.iter_new(service_urls.list_addresses(after), old, new, routed_owners),
        *graph_shares.iter_changes(preview.changed, old.reader, new.reader),
        *restarted,
    )
    certain = tuple(_iter_certain(changes, preview, new))
    models = ServedModels(new.reader, earlier=ServedModels(old.reader))
    return TrafficReport(
        changes=certain,
        before=old,
        after=new,
        models=models,
        failures=unknown_changes.check(old, new, backends),
        unready=tuple(unready_canaries.find(preview.changed | routed_owners, after.snapshot)),
        risks=(
            *stopped_pods.check(certain),
            *gateway_moves.check(certain, old, new),
            *mode_changes.check(before, after, settings),
            *started_rollouts.check(base, preview.simulation),
        ),
    )


def _iter_certain(
    changes: Iterable[TrafficChange], preview: ObjectChanges, after: RoutingState
) -> Iterator[TrafficChange]:
    """Yield the changes that will really happen, each with the workloads that it waits for."""
    # A failed reconcile emits nothing, but the controller keeps the owner's routes.
    failed = {ref for ref, _ in preview.errors}
    unreadable = {route.source for table in after.tables for route in table.unknown}
    started = {(ref.namespace, ref.name): ref for ref in preview.simulation.started}
    for change in changes:
        if change.owner not in failed and not _is_unsure(change, unreadable):
            yield _add_waits(change, started, preview.overlay.base) if started else change


def _add_waits(
    change: TrafficChange, started: Mapping[tuple[str, str], Ref], base: Snapshot
) -> TrafficChange:
    """Name the starting workloads that the change sends requests to."""
    if change.after is None or change.kind not in ("backend", "weight", "new", "public"):
        return change
    workloads = set()
    for service in change.after.services:
        # A revision's Service has the name of its Knative Service and a suffix.
        for name in (service.name, service.name.rpartition("-")[0]):
            workload = started.get((service.namespace, name))
            if workload and service.group_kind == SERVICE:
                workloads.add(workload)
    # A new URL does not wait for a workload that already has pods to answer it.
    serving = set()
    if change.before is None and change.kind in ("new", "public"):
        serving = {ref for ref in workloads if _is_serving(ref, base)}
    return replace(
        change,
        waits_for=tuple(sorted(workloads - serving)),
        served_meanwhile_by=tuple(sorted(serving)),
    )


def _is_serving(workload: Ref, snapshot: Snapshot) -> bool:
    """Return whether a Deployment or a Knative Service has a version that can answer."""
    obj = snapshot.get(workload)
    if obj is None:
        return False
    status = get_mapping(obj, "status")
    if workload.group_kind == KNATIVE_SERVICE:
        return bool(status.get("latestReadyRevisionName"))
    return bool(status.get("readyReplicas")) or conditions.get_status(status, "Available") == "True"


def _is_unsure(change: TrafficChange, unreadable: Container[Ref]) -> bool:
    """Return whether a URL may only appear lost because its route can no longer be read."""
    if change.kind != "lost" or change.before is None:
        return False
    return change.before.rule.source in unreadable


def group_changes(changes: Iterable[TrafficChange]) -> list[ChangeGroup]:
    """Group equal changes, most serious kind first. An owner's own public URL leads its others."""
    grouped: dict[tuple[ChangeKind, str], list[TrafficChange]] = {}
    changes = tuple(changes)
    in_order = dict.fromkeys(change.owner for change in changes)
    position = {owner: index for index, owner in enumerate(in_order)}

    def rank(change: TrafficChange) -> tuple[bool, int, int]:
        return (not change.is_public, position[change.owner], len(change.host))

    for change in sorted(changes, key=rank):
        grouped.setdefault((change.kind, _generalize(change)), []).append(change)
    groups = []
    for (kind, general_detail), members in grouped.items():
        details = {change.detail for change in members}
        detail = members[0].detail if len(details) == 1 else general_detail
        owners = tuple(dict.fromkeys(change.owner for change in members))
        groups.append(ChangeGroup(kind, detail, owners, tuple(members)))
    order = get_args(ChangeKind)
    return sorted(groups, key=lambda group: (order.index(group.kind), -len(group.owners)))


def _generalize(change: TrafficChange) -> str:
    """Return the detail with placeholders for its owner: ``NAME-predictor.NAMESPACE:80``."""
    if change.kind not in ("backend", "weight", "mirror"):
        return change.detail
    text = f" {change.detail}"
    for end in "-.":
        text = text.replace(f" {change.owner.name}{end}", f" NAME{end}")
    for end in ":.":
        text = text.replace(f".{change.owner.namespace}{end}", f".NAMESPACE{end}")
    return text[1:]
