"""The provider interface and its result types.

A provider is an object with pure methods, registered in the entry-point group
``ingressctl.providers``. `explain` evaluates only the table that `read` builds from the emitted
objects.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Literal, Protocol, get_args, runtime_checkable

from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Owner, Raw, Ref
from ingressctl.api.schemas.acceptance import generated
from ingressctl.core.model import Route
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.table import Table
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes

Capability = Literal[
    "header-match",
    "method-match",
    "exact-path",
    "regex-path",
    "weights",
    "set-headers",
    "host-rewrite",
    "path-rewrite",
    "regex-rewrite",
    "timeout",
    "retries-off",
    "wildcard-host",
    "mesh",
    "local-entry",
    "external-target",
    "split-headers",
    "grpc",
    "response-headers",
    "mirror",
    "cors",
    "https-redirect",
    "remove-headers",
    "append-headers",
    "refusals",
]

EXTENDED: frozenset[Capability] = frozenset(
    {"response-headers", "mirror", "cors", "https-redirect"}
)
"""Capabilities that `BASIC` lacks. Sources use them only if a provider declares them."""

HEADER_EDITS: frozenset[Capability] = frozenset({"remove-headers", "append-headers"})
"""The capabilities for `SetHeaders.remove` and `SetHeaders.add`."""

REFUSALS: frozenset[Capability] = frozenset({"refusals"})
"""The capability for `Rule.refusal`."""

BASIC: frozenset[Capability] = frozenset(get_args(Capability)) - EXTENDED - HEADER_EDITS - REFUSALS
"""The capabilities of most gateways. A provider subtracts those it lacks.

No released set ever grows, because a plugin would then claim a feature that it cannot know.
"""


class ProviderOutput(Value, frozen=True):
    """A provider's output for one owner.

    `objects` are complete Kubernetes objects with owner references. A provider that writes no
    objects (envoy) returns `routes` instead. `findings` report unsupported features. If `failure`
    is set, nothing was emitted and the stored objects are kept.
    """

    owner: Owner
    objects: tuple[Raw, ...] = ()
    routes: tuple[Route, ...] = ()
    findings: tuple[Finding, ...] = ()
    failure: str = ""
    failure_reason: str = "ProviderFailed"
    shared: SharedChanges = SharedChanges()
    """Objects that the routes need, and that other owners may need too."""


class Readiness(Value, frozen=True):
    """The readiness of emitted objects. `ready` is None if it is unknown."""

    ready: bool | None
    reason: str = ""
    message: str = ""
    requeue_after: float | None = None
    wait: GatewayWait | None = None
    """The action that the route awaits from the gateway, unless the gateway has rejected it."""

    @classmethod
    def accepted(cls) -> Readiness:
        """Return the readiness of a route that the gateway serves."""
        return cls(ready=True)

    @classmethod
    def unready(
        cls,
        reason: str,
        message: str,
        requeue_after: float | None = None,
        *,
        wait: GatewayWait | None = None,
    ) -> Readiness:
        """Return the readiness of a route that the gateway does not serve."""
        return cls(False, reason, message, requeue_after, wait)

    @classmethod
    def unknown(
        cls,
        reason: str,
        message: str,
        requeue_after: float | None = None,
        *,
        wait: GatewayWait | None = None,
    ) -> Readiness:
        """Return the readiness of a route whose current version the gateway has not reported on."""
        return cls(None, reason, message, requeue_after, wait)


def empty_output() -> ProviderOutput:
    """Return an empty output."""
    return ProviderOutput(Owner(Ref("", "", "", ""), "", ""))


def reject_routes(owner: Owner, message: str, reason: str = "RouteLimitExceeded") -> ProviderOutput:
    """Return a failed output for routes that the API server or gateway would reject."""
    finding = Finding.of(codes.ROUTE_EXCEEDS_LIMIT, owner.ref, text=message)
    return ProviderOutput(owner, findings=(finding,), failure=message, failure_reason=reason)


def validate_output(output: ProviderOutput) -> ProviderOutput:
    """Return the output, or a failed one if a cluster would reject any of its objects."""
    shared = (item.body for item in output.shared.objects)
    rejection = generated.find_rejection((*output.objects, *shared))
    if rejection is None:
        return output
    return reject_routes(output.owner, rejection.message, rejection.reason)


def validate_prediction(output: ProviderOutput) -> ProviderOutput:
    """Validate our model of another controller's routes, which only a size limit makes fail.

    Any other error may lie in the model or in a partial copy of that controller's configuration.
    """
    rejection = generated.find_rejection(output.objects)
    if rejection is None:
        return output
    if rejection.exceeds_limit:
        return reject_routes(output.owner, rejection.message)
    note = Finding.of(
        codes.INVALID_ROUTE,
        output.owner.ref,
        judge=rejection.judge,
        text=f"the predicted {rejection.ref} for {rejection.error.message}",
        remedy=rejection.error.remedy,
    )
    return replace(output, findings=(*output.findings, note.lower_if(is_minor=True)))


def concat_outputs(emissions: Iterable[ProviderOutput]) -> ProviderOutput:
    """Concatenate independent outputs, preserving their order."""
    parts = tuple(emissions)
    return ProviderOutput(
        parts[0].owner if parts else empty_output().owner,
        tuple(obj for part in parts for obj in part.objects),
        tuple(route for part in parts for route in part.routes),
        tuple(finding for part in parts for finding in part.findings),
    )


InClusterSplit = Literal["", "mesh", "gateway"]
RouteApi = Literal["", "Ingress", "VirtualService", "HTTPRoute", "HTTPProxy"]


class Traits(Value, frozen=True):
    """Facts about a gateway, which a provider may declare in an optional `traits` attribute."""

    extra_reads: tuple[Kind, ...] = ()
    """Kinds that the provider reads in addition to those it writes."""
    policy_kinds: tuple[Kind, ...] = ()
    """The kinds of the gateway's own access policies that the controller reads."""
    unset_timeout: str = "not set"
    """The text that `explain` shows for a rule without a timeout."""
    check_routes: bool = False
    """Whether `check` reads all objects of the provider's kinds and reports rejected routes."""
    gateway_kinds: tuple[Kind, ...] = ()
    """The kinds that routes attach to."""
    check_requires: Kind | None = None
    """A kind without which no route can be rejected, so that the check is skipped."""
    in_cluster_split: InClusterSplit = ""
    """The in-cluster split mechanism: a "mesh" (groups with a `mesh_port`), or the "gateway"
    (a cluster-local listener behind the route's alias)."""
    extra_route_kinds: tuple[Kind, ...] = ()
    """Route kinds that `read` understands, but that the controller neither writes nor watches."""
    route_certificates: bool = False
    """Whether each route brings its own certificate (`Route.tls`), instead of the Gateway."""
    has_start_timeout: bool = False
    """Whether the gateway can limit the wait for a response without limiting its duration."""
    enforces_access: bool = False
    """Whether the gateway enforces `Route.access`. If not, such routes get no public hosts."""
    access_resources: str = "your gateway's own policy resources"
    """The gateway's own resources for authentication and limits, without `enforces_access`."""
    has_model_host: bool = False
    """Whether the gateway can route by the `model` of a request's body."""
    forwards_to_hop: bool = False
    """Whether routes can lead to a Service in another namespace, as the second hop requires."""
    has_local_gateway: bool = False
    """Whether the gateway itself serves the routes of Knative's local gateway."""
    route_api: RouteApi = ""
    """The API that the provider writes, if its settings, limits and conventions should apply."""

    @property
    def has_ingress_classes(self) -> bool:
        """Whether routes select their gateway by an ingress class."""
        return self.route_api in ("Ingress", "HTTPProxy")


_DEFAULT_TRAITS = Traits()


def get_traits(provider: object) -> Traits:
    """Return a provider's traits, or the defaults if it declares none."""
    traits = getattr(provider, "traits", None)
    return traits if isinstance(traits, Traits) else _DEFAULT_TRAITS


def list_route_kinds(provider: Provider) -> tuple[Kind, ...]:
    """Return the kinds whose objects make up a provider's route table."""
    return (*provider.kinds, *get_traits(provider).extra_route_kinds)


@runtime_checkable
class TableBuilder(Protocol):
    """An optional part of a provider without Kubernetes objects."""

    def build_table(self, routes: Iterable[Route]) -> Table:
        """Return what `read` finds in the result of `merge`, without the JSON in between."""
        ...


class Provider[Reads = Any](Protocol):
    """A translator between the route model and one type of gateway configuration.

    `reads` is a `snapshot.Reader`. Its type is a parameter because a Reader also carries the
    providers. `extensions.Extensions` declares the optional members.
    """

    if TYPE_CHECKING:  # as read-only members, they accept class attributes without annotations

        @property
        def name(self) -> str:
            """The value for --provider."""

        @property
        def kinds(self) -> tuple[Kind, ...]:
            """The kinds that the provider writes."""

        @property
        def capabilities(self) -> frozenset[Capability]:
            """The features of the route model that it translates."""

    else:
        name: str
        kinds: tuple[Kind, ...]
        capabilities: frozenset[Capability]

    def emit(self, routes: tuple[Route, ...], *, reads: Reads) -> ProviderOutput:
        """Translate one owner's routes and report unsupported features."""
        ...

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Combine the outputs of all owners, merging any shared resources."""
        ...

    def read(self, objects: Iterable[Raw], *, reads: Reads) -> Table:
        """Build a route table from objects, whichever controller created them."""
        ...

    def readiness(self, route: Route, *, reads: Reads) -> Readiness:
        """Return whether the gateway reports the route's object as ready."""
        ...
