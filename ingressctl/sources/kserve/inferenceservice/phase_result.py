"""The result that the components phase accumulates during one reconcile."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.results.outcome import Child, Event, Finding, Patch, ReconcileFailure
from ingressctl.core.snapshot import Reader


@dataclass(slots=True)
class ComponentsResult:
    """The desired workloads, with the findings, Events and errors from building them.

    `labels` are added to every route by the runtime. `deletes` and `stopped` list objects to
    delete, `serving` names those that still receive traffic, and `kept` names objects exempt from
    pruning. `writes_status` is False where KServe returns before updating the status.
    `requeue_after` is the requeue delay in seconds. `keep_template` returns a desired workload with
    the pod template of a former controller, if that stays; see `workloads.kept_templates`.
    """

    children: list[Child] = field(default_factory=list)
    deletes: tuple[Ref, ...] = ()
    patches: list[Patch] = field(default_factory=list)
    serving: tuple[str, ...] = ()
    kept: set[str] = field(default_factory=set)
    stopped: list[Ref] = field(default_factory=list)
    labels: Mapping[str, str] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    events: list[Event] = field(default_factory=list)
    errors: tuple[ReconcileFailure, ...] = ()
    writes_status: bool = True
    requeue_after: float | None = None
    keep_template: Callable[[Raw], Raw] | None = None

    def add(
        self, body: Raw, ref: Ref, *after: Ref, assumed: Mapping[str, Any] | None = None
    ) -> None:
        """Add a desired workload object."""
        self.children.append(Child(ref, body, "workloads", after, assumed))

    def set_interim(self, *bodies: Raw) -> None:
        """Give children that were added the versions to write on the way to the desired ones."""
        by_ref = {ref_of(body): body for body in bodies}
        self.children = [
            replace(child, interim=by_ref.get(child.ref, child.interim)) for child in self.children
        ]

    def keep_stored(self, name: str, reader: Reader) -> None:
        """Leave the existing children of this name as they are for now."""
        refs = (child.ref for child in self.children if child.ref.name == name)
        self.set_interim(*filter(None, map(reader.get, refs)))

    def find_body(self, ref: Ref) -> Raw | None:
        """Return a desired object, or None."""
        return next((child.body for child in self.children if child.ref == ref), None)

    def list_services(self) -> tuple[tuple[Ref, Raw], ...]:
        """Return the desired component Services."""
        return tuple(
            (child.ref, child.body) for child in self.children if child.ref.group_kind == SERVICE
        )
