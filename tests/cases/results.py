"""The result of running a case."""

from dataclasses import dataclass, field

from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile import pipeline


@dataclass
class Result:
    """The final snapshot, the errors and the reconcile results.

    If `objects` is set, it is compared instead of the routing objects. `stored` is the
    InferenceService after admission.
    """

    snapshot: Snapshot
    faults: list[str] = field(default_factory=list)
    steps: tuple[pipeline.ReconcileResult, ...] = ()
    objects: list[Raw] | None = None
    stored: Raw | None = None
    pods: list[Raw] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
