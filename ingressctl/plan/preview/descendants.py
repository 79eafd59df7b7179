"""Attribute the work of Knative Serving's reconcilers to the object that a user wrote.

A Knative Service generates objects that are reconciled in turn. A preview shows all of them below
the Service, or below the InferenceService that owns it.
"""

from collections.abc import Container, Iterator
from itertools import takewhile

from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import ownership
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry


def group_steps(
    simulation: Simulation, inputs: Container[Ref], settings: Settings
) -> dict[Ref, list[ReconcileResult]]:
    """Group the steps by their nearest ancestor that is an input or has no reconciled owner."""
    if not settings.replaces_serving:
        return {step.ref: [step] for step in simulation.steps}
    reconciled = {step.ref for step in simulation.steps}
    steps_by_root: dict[Ref, list[ReconcileResult]] = {}
    for step in simulation.steps:
        owners = ownership.iter_owner_chain(step.ref, simulation.snapshot)
        chain = list(takewhile(reconciled.__contains__, owners))
        root = next((ref for ref in chain if ref in inputs), chain[-1])
        steps_by_root.setdefault(root, []).append(step)
    return steps_by_root


def iter_generated(
    root: Raw, snapshot: Snapshot, inputs: Container[Ref], settings: Settings
) -> Iterator[tuple[Ref, Raw]]:
    """Yield the objects that the root and its descendants generate, each with its direct owner."""
    pending, seen = [root], {ref_of(root)}
    while pending:
        owner = pending.pop()
        for child in snapshot.owned(owner_of(owner), but=seen):
            seen.add(ref := ref_of(child))
            yield ref_of(owner), child
            is_reconciled = settings.replaces_serving and ref.group_kind in registry.BY_KIND
            if is_reconciled and ref not in inputs:
                pending.append(child)
