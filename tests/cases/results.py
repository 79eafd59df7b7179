"""The result of running a case."""

from __future__ import annotations

from dataclasses import dataclass, field

from ingressctl.api.refs import Raw
from ingressctl.core.world import World
from ingressctl.plan.simulate import engine


@dataclass
class Result:
    """The final snapshot, the errors and the reconcile results.

    If `objects` is set, it is compared instead of the routing objects. `stored` is the
    InferenceService after admission.
    """

    world: World
    faults: list[str] = field(default_factory=list)
    steps: tuple[engine.ReconcileResult, ...] = ()
    objects: list[Raw] | None = None
    stored: Raw | None = None
    pods: list[Raw] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
