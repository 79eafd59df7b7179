"""The declaration of a source: a reconciled kind and everything specific to it."""

from collections.abc import Callable, Collection, Iterable, Mapping
from datetime import datetime
from typing import NamedTuple, Protocol

import msgspec

from ingressctl.api.admission import Admitted, FieldError
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Raw
from ingressctl.core.access.protection import FindProtection
from ingressctl.core.kinds import Resource
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.settings import Part, Settings
from ingressctl.core.snapshot import Claim, Reader, Snapshot
from ingressctl.core.source import canary_edits
from ingressctl.core.source.checks import Check, SimulationView
from ingressctl.core.source.columns import Column, ReadinessColumn
from ingressctl.core.source.edit_harms import Harm
from ingressctl.core.source.gateway_choice import GatewayChoice
from ingressctl.core.source.model_host import Join
from ingressctl.core.source.permissions import PolicyRule
from ingressctl.core.source.pod_mutation import PodMutator
from ingressctl.core.source.visibility import Visibility
from ingressctl.core.source.write_policy import ROUTED, WritePolicy


class Gateways(NamedTuple):
    """The provider of an object's own routes, and the ingress class of its Knative routes."""

    provider: str = ""
    has_ingress_class: bool = True


class Reconcile(Protocol):
    """The pure reconcile function of a source kind."""

    def __call__(self, obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
        """Compute the desired state for one object."""
        ...


class Admit(Protocol):
    """The defaulting and validation of a kind."""

    def __call__(
        self, obj: Raw, *, old: Raw | None, snapshot: Snapshot, settings: Settings
    ) -> Admitted | None:
        """Admit a create or an update of `old`. Return None if the configuration is invalid."""
        ...


class Inputs(Record, kw_only=True):
    """The objects that are loaded and watched for a kind."""

    related: tuple[Resource, ...] = ()
    """Other resources that the reconciler reads. They are loaded, watched and granted in RBAC."""
    watch_labels: Mapping[Kind, str] = msgspec.field(default_factory=dict)
    """Kinds to watch only with the given label in workload namespaces."""
    cache_transforms: Mapping[Kind, Callable[[Raw], Raw | None]] = msgspec.field(
        default_factory=dict
    )
    """Functions that reduce a watched object to what is read, or to None if nothing is."""
    refers_to_sources: bool = False
    """Whether an object can depend on any other source object in its namespace."""
    reports_type_errors: bool = False
    """Whether malformed objects reach the reconciler instead of being skipped."""


class Writes(Record, kw_only=True):
    """The rules for writing a kind's children and for reading its status."""

    policy: WritePolicy = ROUTED
    policy_by_part: Mapping[Part, WritePolicy] = msgspec.field(default_factory=dict)
    """Policies that replace `policy` when the part is in `Settings.write`."""
    transient_reasons: frozenset[str] = frozenset()
    """The reasons of False conditions that healthy objects pass through. They emit no Warning."""
    tracks_generation: bool = True
    """Whether the Ready condition counts only if status.observedGeneration is current."""


class Hosts(Record, kw_only=True):
    """The hosts and routes that a kind publishes."""

    list_claims: Callable[[Raw, Reader], tuple[Claim, ...]] | None = None
    """Returns the host claims, which ensure that each host has one owner. It must not raise."""
    list_unclaimed: Callable[[Raw, Reader], Iterable[str]] | None = None
    """Returns the public hosts that lead to the object without a claim, because they are shared or
    belong to its children. Like the claims, they do not depend on readiness."""
    find_current: Callable[[Raw, Reader], tuple[str, frozenset[str]]] | None = None
    """Returns the host prefix for additional domains, and the hosts that must not be pruned."""
    list_served: Callable[[Raw], frozenset[str]] | None = None
    """Returns the hosts at which proxies may serve an object whose status has no URLs."""
    recover_routes: Callable[[Raw, Reader], tuple[Route, ...]] | None = None
    """Derives the xDS routes that an object was last served with, if they were not recorded."""
    list_canary_services: Callable[[Raw, Reader], Collection[str]] | None = None
    """Returns the names of the Services that may leave a route temporarily."""
    list_additional_providers: Callable[[Raw, Reader], tuple[str, ...]] | None = None
    """Returns the providers that serve the hosts beside the primary one. It must not raise."""
    list_gateways: Callable[[Raw, Reader], Collection[tuple[str, str]]] | None = None
    """Returns each provider with each public gateway that the object would use once it is ready."""
    join_model_host: Join | None = None
    """Adds the object's models to the xDS routes that it serves."""


class Restrictions(Record, kw_only=True):
    """The hooks that read an object's access restrictions, which `reconcile.served` enforces."""

    find_visibility: Callable[[Raw, Reader], Visibility] | None = None
    """Returns what the object keeps private. It runs even if `reconcile` fails or is skipped."""
    find_protection: FindProtection | None = None
    """Returns the authentication and rate limits for the object's routes."""
    find_allowed_gateways: Callable[[Raw, Reader], GatewayChoice | None] | None = None
    """Returns the public gateways to which the user has limited the object, or None for all."""
    own_route_kinds: tuple[Kind, ...] = ()
    """The kinds of its route objects that no provider declares. They are closed after a crash."""


class RolloutAdmission(Record, kw_only=True):
    """The webhooks that hold back the revisions which another controller creates."""

    mutate: Callable[[Raw, Raw | None, Reader], tuple[Raw, tuple[Finding, ...]]]
    """Returns the object to store and the warnings, given the new and the stored version."""
    review: Callable[[Raw, Raw | None, Reader], Iterable[Finding]]
    """Finds the errors that deny the write."""


class Admission(Record, kw_only=True):
    """The webhooks' defaulting, validation and warnings for a kind."""

    rules: Mapping[Kind, Admit] = msgspec.field(default_factory=dict)
    """Admission for the source's kind and the related ones."""
    find_spec_errors: Callable[[Raw, Reader], Iterable[FieldError]] | None = None
    """Returns the errors for which `reconcile` rejects an object, so the webhook can deny it."""
    find_implementations: Callable[[Raw, Reader], Gateways] | None = None
    """Returns which implementations would serve the object. Raises ConfigError.

    The webhook asks whether they can enforce its policy. The default is its ingress class alone.
    """
    check_visibility: Callable[[Raw, Reader], Iterable[Finding]] | None = None
    """Finds ineffective visibility settings, for the webhook and for Events."""
    check_references: Callable[[Raw, Reader], Iterable[Finding]] | None = None
    """Finds the webhook's warnings that depend on other source objects, which it fetches."""
    check_write: Callable[[Raw, Raw | None, Reader], Iterable[Finding]] | None = None
    """Finds the webhook's warnings that depend on the stored version, which a create lacks."""
    find_harms: Callable[[Raw, Raw, Reader, Reader], Iterable[Harm]] | None = None
    """Finds the harms of an edit, given the new and the stored version, and a reader for each."""
    is_return: Callable[[Raw, Raw, Reader], bool] | None = None
    """Returns whether the new version restores one that the stored object has recently served."""
    identify_version: Callable[[Raw, Reader], tuple[str, Mapping[str, str]]] | None = None
    """Returns the identity of a spec, and that of each model to which it gives traffic."""
    hold_traffic: Callable[[Raw, Raw, Reader], Raw] | None = None
    """Returns the Knative Service to store, given another writer's update and the stored one."""
    hold_canaries: Callable[[Raw, Raw, Reader, datetime], Raw] | None = None
    """Returns the object to store, with the removed canaries that another controller must keep."""
    check_configuration: Callable[[Raw, Reader], Iterable[Finding]] | None = None
    """Checks inferenceservice-config for the webhook. Errors deny the change."""
    rollouts: RolloutAdmission | None = None
    pod_mutator: PodMutator | None = None
    """Completes the pods of this source's workloads when they are created."""


class Prediction(Record, kw_only=True):
    """Stand-ins for the controller and the webhook of another project."""

    simulate: Reconcile | None = None
    """Replaces `reconcile` in a simulation, to predict what another controller writes."""
    admission_rules: Mapping[Kind, Admit] = msgspec.field(default_factory=dict)
    """Admission that another project's webhook performs in a cluster. It is never registered."""
    list_workloads: Callable[[Raw, Reader], Iterable[Raw]] | None = None
    """Outlines the Deployments that the other controller creates, for the checks of selectors."""
    describe_pods: Callable[[Raw, Reader], Mapping[str, object]] | None = None
    """Returns a value for each sort of pod that it creates. A new value replaces those pods."""


class Checks(Record, kw_only=True):
    """The findings of `check` and `preview`."""

    of_simulation: tuple[Check, ...] = ()
    """Checks of a simulation. A check that several sources list runs once."""
    of_calls: tuple[Check, ...] = ()
    """Those that report the call of a missing host, for which they need a cluster's full lists."""
    of_manifest: Callable[[Raw], Iterable[Finding]] | None = None
    """Checks one object as it was written."""
    unsupported: tuple[Resource, ...] = ()
    """Resources that only the replaced controller serves. They are listed for the checks."""


class RolloutPrediction(Record, kw_only=True):
    """The simulation of a rollout on the revisions that another controller creates."""

    admit: Callable[[Raw, Raw | None, Reader], tuple[Raw, tuple[Finding, ...]]]
    """Returns an edited object, which may be a related one, and the webhooks' findings."""
    reconcile: Callable[..., Outcome]
    """A `Reconcile` that first takes the object with its plan, and the reconciler to wrap."""
    apply_progress: Callable[[Raw], Raw]
    """Returns the object as the other controller finds it after the predicted writes."""


class ServedRollouts(Record, kw_only=True):
    """Functions that read a rollout from Knative's objects. Each first takes the planned object."""

    read_service: Callable[[Raw, str, Reader], Raw]
    """Returns a component's Knative Service, with the traffic that applies."""
    update: Callable[[Raw, Progress, Reader], Progress]
    """Returns the progress with the share that is served."""
    has_all_traffic: Callable[[Raw, str, str, Reader], bool]
    """Returns whether a component routes only to the given revision."""


class StockServer(Record):
    """A known model server. `model` is "" if the spec does not determine its model's name."""

    model: str
    has_v1: bool


class Commands(Record, kw_only=True):
    """The hooks with which the command line names, shows, calls and edits an object."""

    short_names: tuple[str, ...] = ()
    """The abbreviations of the kind, such as "isvc"."""
    columns: tuple[Column | ReadinessColumn, ...] = ("READY", "REASON")
    """The columns of `ingressctl get`."""
    list_api_paths: Callable[[Raw, str, Reader], Mapping[str, str]] | None = None
    """Returns the path at which a component serves each request format, such as "v2"."""
    get_sample_request: Callable[[Raw, SimulationView], tuple[str, str]] | None = None
    """Returns the path ("" for no sample) and gRPC method to suggest. The default path is "/"."""
    list_direct_routes: Callable[[Raw, Reader], tuple[Route, ...]] | None = None
    """Describes how pods reach the tags without a gateway. No provider gets these routes."""
    find_stock_server: Callable[[Raw, Reader], StockServer | None] | None = None
    """Returns the predictor's server, if `probe` can judge its responses."""
    edit_canaries: canary_edits.EditCanaries | None = None
    """Computes the edits of `ingressctl canary`."""
    build_alias: Reconcile | None = None
    """The part of the reconciler that adds an alias to the routes that KServe writes."""
    predict_rollouts: RolloutPrediction | None = None
    served_rollouts: ServedRollouts | None = None
    is_unexposed: Callable[[Raw, Reader], bool] | None = None
    """Returns whether the object gets no public route in Standard mode."""


class Source(Record, kw_only=True):
    """A reconciled kind, registered in `sources.registry`. All its functions must be pure.

    Only the first three fields are required.
    """

    resource: Resource
    reconcile: Reconcile
    permissions: tuple[PolicyRule, ...]
    """The RBAC rules for `resource` and its children. Readable resources are watched."""
    feature: str = ""
    """A feature without which the controller neither watches nor reconciles the kind."""
    is_proxy_only: bool = False
    """Whether the kind is reconciled only when ingressctl's own proxies serve the routes."""

    inputs: Inputs = Inputs()
    writes: Writes = Writes()
    hosts: Hosts = Hosts()
    restrictions: Restrictions = Restrictions()
    admission: Admission = Admission()
    prediction: Prediction = Prediction()
    checks: Checks = Checks()
    commands: Commands = Commands()
