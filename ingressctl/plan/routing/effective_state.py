"""Compute the snapshot that read-only commands query.

Services from input manifests are reconciled. Objects already in the cluster are taken as they are.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Table
from ingressctl.plan.checks import finding_report
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate import dry_run, engine, rollout


class EffectiveState(Record):
    """The snapshot after reconciling the inputs, and any failures along the way.

    `extra_tables` holds the route tables of providers that create no Kubernetes objects.
    """

    snapshot: Snapshot
    rejections: tuple[Finding, ...]
    failures: tuple[Finding, ...] = ()
    errors: tuple[tuple[Ref, ReconcileFailure], ...] = ()
    extra_tables: tuple[Table, ...] = ()
    simulation: engine.Simulation | None = None

    @property
    def is_incomplete(self) -> bool:
        """Whether an input was rejected or failed to reconcile."""
        return bool(self.rejections or self.failures)


def compute(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    recorded: proxy_routes.RoutesByOwner | None = None,
    after_rollout: bool = False,
) -> EffectiveState:
    """Admit and reconcile the overlay's input objects. The tables also get `recorded` routes.

    With `after_rollout`, the result is the state once the pods that the inputs start are ready.
    """
    overlaid, rejections = dry_run.apply(overlaid, settings)
    only = frozenset(item.ref for item in overlaid.inputs)
    if not only:
        stored = engine.Simulation(overlaid.snapshot, (), 0, overlaid.snapshot)
        tables = proxy_routes.build_tables(stored, settings, providers, recorded=recorded)
        return EffectiveState(overlaid.snapshot, rejections, extra_tables=tables)
    settings = replace(settings, completes_rollouts=after_rollout and settings.completes_rollouts)
    simulation = rollout.run(overlaid, settings, now=now, providers=providers, only=only)
    return EffectiveState(
        simulation.snapshot,
        rejections,
        tuple(
            finding
            for result in simulation.steps
            for finding in finding_report.list_failures(result)
        ),
        tuple((result.ref, error) for result in simulation.steps for error in result.errors),
        proxy_routes.build_tables(simulation, settings, providers, recorded=recorded),
        simulation,
    )
