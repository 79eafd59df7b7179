"""Compute the state that `explain`, `get` and the other queries read after the inputs are applied.

A prediction has only the objects of the cluster. This module adds the routes that the built-in
gateway receives over xDS, which no object holds, and the reasons why an input got no routes.
"""

from collections.abc import Mapping
from datetime import datetime

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Table
from ingressctl.plan.checks import finding_report, knative_rejections
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.simulate import engine, exports, kserve_routes, prediction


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
    overwrites: tuple[Finding, ...] = ()
    """The findings about routes whose written spec KServe has replaced in the snapshot."""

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
    after_rollout: bool = True,
) -> EffectiveState:
    """Return the predicted state. Without `after_rollout`, no running workload gets new pods."""
    settings = replace(settings, completes_rollouts=after_rollout and settings.completes_rollouts)
    predicted = prediction.predict(overlaid, settings, now=now, providers=providers)
    inputs = {item.ref for item in predicted.overlay.inputs}
    simulation = exports.keep_proven(predicted.simulation, predicted.overlay, settings)
    simulation = _add_base_results(simulation, predicted.overlay)
    own = prediction.list_own_steps(simulation, inputs)
    reader = Reader(simulation.snapshot, settings, providers=providers)
    if unready := list(knative_rejections.mark_unready((step.ref for step in own), reader)):
        simulation = replace(simulation, snapshot=simulation.snapshot.overlay(unready))
    recorded = proxy_routes.read_recorded(predicted.overlay)
    overwrites = kserve_routes.list_overwrites(simulation)
    return EffectiveState(
        simulation.snapshot.overlay(overwrites.values()) if overwrites else simulation.snapshot,
        predicted.rejections,
        tuple(finding for step in own for finding in finding_report.list_failures(step)),
        tuple((step.ref, error) for step in own for error in step.errors),
        proxy_routes.build_tables(simulation, settings, providers, recorded=recorded),
        simulation if inputs or simulation.steps else None,
        tuple(overwrites),
    )


def _add_base_results(simulation: engine.Simulation, overlaid: Overlay) -> engine.Simulation:
    """Give the unaffected manifests of a baseline the status that a cluster would have stored."""
    base = overlaid.base_simulation
    if base is None:
        return simulation
    remaining = (step for step in base.steps if simulation.snapshot.get(step.ref))
    reconciled = {step.ref for step in simulation.steps}
    steps = [step for step in remaining if step.ref not in reconciled]
    if not steps:
        return simulation
    owners = filter(None, (base.end.get(step.ref) for step in steps))
    return replace(
        simulation, snapshot=simulation.snapshot.overlay(owners), steps=(*simulation.steps, *steps)
    )
