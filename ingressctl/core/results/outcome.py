"""The result of a reconcile. Reconcilers return an Outcome and have no side effects.

A source returns the final version of each child. If that version would fail requests now, it also
gives an `interim` one, which the controller writes instead. Offline commands ignore it, so they
predict the state in which the change ends. Code that must wait calls `core.waits`, which also
schedules the next reconcile through the `Reader`.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Literal

from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.kserve.rollouts import RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.api.refusals import FieldError
from ingressctl.core.model import Route
from ingressctl.core.results.alias_probes import AliasProbe
from ingressctl.core.results.digests import DigestRequest
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.probes import ProbeRequest
from ingressctl.core.results.scaling import ScalingRequest
from ingressctl.core.results.shared_objects import Finalizers, SharedChanges
from ingressctl.core.settings import Part
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes
from ingressctl.finding_codes.definition import Level as Level  # noqa: PLC0414 - re-export


@dataclass(frozen=True, slots=True)
class Origin:
    """The file and 1-based line where an object is defined."""

    file: str
    line: int = 0

    def __str__(self) -> str:
        return f"{self.file}:{self.line}" if self.line else self.file


@dataclass(frozen=True, slots=True)
class Finding:
    """A diagnostic for the user. `code` is a key of `core.findings.TABLE`.

    `refs` are the affected objects, the main one first, and `path` is the field. `args` fill the
    message template, and code reads them only through `core.finding_facts`. `difference` is the
    compatibility switch that causes or would resolve the finding.
    """

    code: str
    refs: tuple[Ref, ...]
    path: str = ""
    args: tuple[tuple[str, Any], ...] = ()
    origin: Origin | None = None
    difference: str = ""
    is_minor: bool = False
    """Whether this occurrence needs no action, so that its level is info whatever the code's."""
    failed_urls: frozenset[str] = frozenset()
    """The requests that fail because of it. Any makes a traced warning harm.

    They may be named by a URL, a header, a caller or the restriction that they evade. An old
    finding counts as new once it has a further one.
    """

    @staticmethod
    def of(code: str, *refs: Ref, path: str = "", difference: str = "", **args: object) -> Finding:
        """Create a finding, using keyword arguments to fill its message template."""
        return Finding(code, refs, path, tuple(sorted(args.items())), None, difference)

    @staticmethod
    def of_error(code: str, ref: Ref, error: FieldError) -> Finding:
        """Create a finding with the field, message and remedy of a validation error."""
        return Finding.of(
            code,
            ref,
            path=error.path,
            difference=error.difference,
            text=error.message,
            remedy=error.remedy,
        )

    def with_args(self, **args: object) -> Finding:
        """Return the finding with these arguments added or replaced."""
        return replace(self, args=tuple(sorted((dict(self.args) | args).items())))

    def lower_if(self, is_minor: bool) -> Finding:
        """Return the finding, at level info if `is_minor`."""
        return replace(self, is_minor=is_minor)


class Child(Value, frozen=True):
    """An owned object to apply once the objects in `after` exist.

    `assumed` is the status it receives when readiness is assumed. The object then counts as
    applied, regardless of which controller manages it. A child that `is_pinned` copies fields
    from the stored object, so it is updated only if that has not changed since it was read.
    """

    ref: Ref
    body: Raw
    part: Part
    after: tuple[Ref, ...] = ()
    assumed: Mapping[str, Any] | None = None
    is_pinned: bool = False
    interim: Raw | None = None
    """The update that a controller writes for now, if `body` would fail requests.

    If it is the stored object, nothing is written.
    """


class Patch(Value, frozen=True):
    """A JSON merge patch of an existing object, or of its `subresource`.

    With a `version`, the patch applies only to that resourceVersion.
    """

    ref: Ref
    body: Raw
    subresource: Literal["", "scale", "status"] = ""
    version: str = ""


class Event(Value, frozen=True):
    """A Kubernetes Event. It supersedes earlier Events with the same `topic`."""

    type: Literal["Normal", "Warning"]
    reason: str
    message: str
    topic: str = ""
    announces_write: bool = False
    """The Event reports a write of the same reconcile, so it is dropped if one is rejected."""


@dataclass(frozen=True, slots=True)
class ReconcileFailure:
    """The error that stopped a reconcile, and the phase in which it occurred."""

    message: str
    where: Literal["config", "admission", "components", "routes"]
    path: str = ""
    remedy: str = ""


class PrunePolicy(Value, frozen=True):
    """The objects to exempt from pruning even though they are not desired.

    `everything` is set after an error. `names` protects the objects of components that are not
    ready yet. `remove_public` prunes public routes regardless, and `excluded` objects are pruned in
    any case, unless they are desired. Neither a pause nor the mass-change guard holds a change of
    those that a source excludes. `frozen` makes proxies keep their current routes and use the
    desired ones only if they have none.
    """

    everything: bool = False
    names: frozenset[str] = frozenset()
    remove_public: bool = False
    frozen: bool = False
    excluded: frozenset[Ref] = frozenset()
    refs: frozenset[Ref] = frozenset()
    """The route objects that additional providers keep. The primary's routes may be complete."""
    hosts: frozenset[str] = frozenset()
    """The hosts that retained routes keep although their domain is not configured."""

    @property
    def retains_any(self) -> bool:
        """Whether anything is exempt, which means that the desired state is incomplete."""
        return self.everything or bool(self.names)

    def retains(self, ref: Ref) -> bool:
        """Return whether the owned object is exempt from pruning."""
        is_exempt = self.everything or ref.name in self.names or ref in self.refs
        return is_exempt and ref not in self.excluded

    def select(
        self, served: tuple[Route, ...], desired: tuple[Route, ...]
    ) -> tuple[tuple[Route, ...], tuple[Route, ...]]:
        """Return the desired xDS routes that apply, and the served ones that stay."""
        new = () if self.frozen and served else desired
        taken = {route.ref for route in new if route.groups}  # an alias replaces nothing
        kept = tuple(
            route for route in served if route.ref not in taken and self.retains(route.ref)
        )
        held = {route.ref for route in kept}
        return tuple(route for route in new if route.ref not in held), kept


KEEP_ALL = PrunePolicy(everything=True)
"""Prune nothing, because the desired routes are incomplete."""
FREEZE = PrunePolicy(everything=True, frozen=True)
"""Prune nothing, and leave the routes of proxies as they are."""
PRUNE_PUBLIC = PrunePolicy(remove_public=True)
"""Keep nothing, and remove public routes even if `--compat` prunes no others."""


ReportRejection = Callable[[Ref, str], Mapping[str, Any]]
"""Return the owner's status, given a rejected object and the API server's message."""


class Outcome(Value, frozen=True):
    """The result of one reconcile.

    `children` are the desired objects other than routes. `deletes` lists objects to delete, and
    `serving` names those that still receive traffic and are deleted later. `status` replaces the
    whole status unless it is None. `requeue_after` is the requeue delay in seconds.
    `ready_condition` is the condition to set to False if a desired object already exists with
    another owner.
    """

    children: tuple[Child, ...] = ()
    deletes: tuple[Ref, ...] = ()
    routes: tuple[Route, ...] = ()
    provider: str = ""
    status: Mapping[str, Any] | None = None
    events: tuple[Event, ...] = ()
    findings: tuple[Finding, ...] = ()
    errors: tuple[ReconcileFailure, ...] = ()
    requeue_after: float | None = None
    keep: PrunePolicy = PrunePolicy()
    ready_condition: str = ""
    serving: tuple[str, ...] = ()
    rollout: RolloutState | None = None
    """The progressive rollout for the controller to advance."""
    objects: tuple[Raw, ...] | None = None
    """The provider's objects, from a source whose write policy has `Translator.SOURCE`."""
    route_kinds: tuple[Kind, ...] = ()
    """The kinds of owned objects that are pruned if they are missing from `objects`."""
    probes: tuple[ProbeRequest, ...] = ()
    scaling: ScalingRequest | None = None
    """The revision for the running autoscaler to measure."""
    digests: DigestRequest | None = None
    """The image tags for the controller to resolve."""
    patches: tuple[Patch, ...] = ()
    shared: SharedChanges = SharedChanges()
    finalizers: Finalizers = Finalizers()
    report_rejection: ReportRejection | None = None
    """Replaces the default report, in `ready_condition`, of a write that the API server rejects."""
    withdrawals: tuple[Patch, ...] = ()
    """Patches that end public access. They are sent even if other writes are blocked."""
    alias_provider: str = ""
    """The provider of the routes that have an alias, if the cluster-local gateway has its own."""
    alias_probe: AliasProbe | None = None
    is_fallback: bool = False
    """Whether the reconciler crashed or was skipped, so that it translated no routes."""
    blocked: tuple[Ref, ...] = ()
    """Children that were not declared, because an object of that name is not the owner's."""
    gateway_wait: GatewayWait | None = None
    """The awaited action, if only a gateway keeps `ready_condition` from being True."""
    defers_record: bool = False
    """Whether new rules alone are no reason to write the route record, as a write may do harm."""


def unreadable(fault: FieldTypeError, keep: PrunePolicy) -> Outcome:
    """Return the outcome for an object that has a field of the wrong type."""
    finding = Finding.of(codes.WRONG_FIELD_TYPE, fault.ref, path=fault.path, text=fault.text)
    return Outcome(
        findings=(finding,),
        errors=(ReconcileFailure(str(fault), "admission", fault.path),),
        keep=keep,
    )
