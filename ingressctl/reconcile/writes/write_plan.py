"""The API writes for one owner, which the planner builds and the controller executes."""

from collections.abc import Container, Mapping
from typing import Any, Literal

from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Event, Finding, Patch, ReportRejection
from ingressctl.core.results.shared_objects import Finalizers
from ingressctl.core.values import Value
from ingressctl.reconcile.diff import workload_updates
from ingressctl.reconcile.writes.propagation import ApplyContext
from ingressctl.reconcile.writes.safe_pruning import Delete


class Apply(Value, frozen=True):
    """A write of one object. `uid` is the existing object's UID, or "" to create it.

    `stored` is the current object, if known, and `whole` the complete expected result. `version` is
    a resourceVersion precondition, or "" for none.
    """

    ref: Ref
    body: Raw
    uid: str = ""
    stored: Raw | None = None
    whole: Raw | None = None
    version: str = ""
    is_shared: bool = False
    """Whether other owners apply the same object, so that their writes are no conflict."""
    method: Literal["apply", "create", "patch"] = "apply"
    """A server-side apply, a POST, or a merge patch from `stored` to `whole`."""
    is_optional: bool = False
    """Whether the other writes and the status proceed if this one is rejected."""
    is_route: bool = False

    @property
    def changes_ports(self) -> bool:
        """Whether this changes the ports of an existing Service, which routes refer to."""
        return self.stored is not None and workload_updates.changes_ports(self.stored, self.body)

    @property
    def blocks_dependents(self) -> bool:
        """Whether the objects that depend on this one must wait for this write.

        They do for a new object, for a Service's new ports, and for a ConfigMap that new pods read.
        """
        return not self.uid or self.changes_ports or self.ref.group_kind == CONFIG_MAP

    def is_unsafe_create(self, context: ApplyContext) -> bool:
        """Return whether this could overwrite an object that is missing from an incomplete list."""
        return not self.uid and context.is_incomplete(self.ref[:3])


class Edit(Value, frozen=True):
    """A change to the spec of another owner's object, valid only while `stored` is current."""

    stored: Raw
    spec: Mapping[str, Any]


class Fallback(Value, frozen=True):
    """Other ways to close a route whose update is rejected: a smaller patch, then its deletion."""

    patch: Patch | None
    delete: Delete


class WritePlan(Value, frozen=True):
    """The writes for one owner: `stages` in order, then `status`, then `deletes`.

    `waiting` lists deferred deletions, and `requeue_after` is the requeue delay in seconds.
    `delays_ready` means that the first Ready is waiting for gateways, `writes_routes` that routes
    are written, and `is_transient` that the status can wait for the gateway's report.
    `ready_condition` is the condition to set to False if a write is rejected. With `shares_status`,
    only the route part of `status` is written, as status annotations.
    """

    stages: tuple[tuple[Apply, ...], ...] = ()
    status: Mapping[str, Any] | None = None
    deletes: tuple[Delete, ...] = ()
    events: tuple[Event, ...] = ()
    findings: tuple[Finding, ...] = ()
    waiting: tuple[Ref, ...] = ()
    requeue_after: float | None = None
    ready_condition: str = ""
    delays_ready: bool = False
    writes_routes: bool = False
    is_transient: bool = False
    shares_status: bool = False
    edits: tuple[Edit, ...] = ()
    """Changes to other owners' objects, which follow `stages`."""
    patches: tuple[Patch, ...] = ()
    """Merge patches. They are sent with the first stage, or before it if `revokes_access`."""
    finalizers: Finalizers = Finalizers()
    """The owner's finalizers to add first and to remove last."""
    report_rejection: ReportRejection | None = None
    """Builds the status for a rejected write, instead of setting `ready_condition` to False."""
    is_starting: bool = False
    """Whether `status` only reports the progress of an owner that has no URL yet."""
    revokes_access: bool = False
    """Whether requests that the owner now forbids get through until these writes succeed."""
    fallbacks: tuple[Fallback, ...] = ()
    report_wait: float = 0.0
    """The seconds until the status must report that a gateway is silent, or 0."""
    additional_kinds: tuple[Kind, ...] = ()
    """The route kinds of additional providers, whose rejection does not end Ready."""

    def without_status(self) -> WritePlan:
        """Return the plan without status and Events, for a caller that will requeue soon."""
        return replace(self, status=None, events=())

    def without_routes(self, refs: Container[Ref]) -> WritePlan:
        """Return the plan without some route updates, and without the deletions that follow."""
        stages = (tuple(apply for apply in stage if apply.ref not in refs) for stage in self.stages)
        return replace(
            self,
            stages=tuple(filter(None, stages)),
            fallbacks=tuple(item for item in self.fallbacks if item.delete.ref not in refs),
            deletes=tuple(delete for delete in self.deletes if delete.first),
        )

    @property
    def is_empty(self) -> bool:
        """Whether there is nothing to write."""
        writes = (
            self.stages,
            self.edits,
            self.patches,
            self.deletes,
            self.finalizers.add,
            self.finalizers.remove,
        )
        return self.status is None and not any(writes)
