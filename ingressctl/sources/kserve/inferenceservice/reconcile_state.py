"""The state of one reconcile: the status draft and the routing inputs and result."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit, urlunsplit

from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import DEFAULT_TAG_HEADER, Canary, InferenceService
from ingressctl.api.kserve.rollout_sizes import Scale
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.provider import Capability, Readiness, Traits
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.alias_probes import AliasProbe
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import Child, Finding, Patch, PrunePolicy, ReconcileFailure
from ingressctl.core.snapshot import Reader
from ingressctl.core.status.conditions import Conditions, Status
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import gateway_choice, gateways
from ingressctl.sources.kserve.common.configuration import KServeConfig
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.alias.alias_waits import NO_WAIT, AliasWait
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway, Obstacle
from ingressctl.sources.kserve.inferenceservice.variant_options import VariantOptions

DEPENDENTS = ("PredictorReady", "IngressReady")


@dataclass(slots=True)
class StatusDraft:
    """The mutable status that a reconcile builds up.

    It also tracks backends that left the spec but still serve: `leaving` canaries and the Service
    of a `former` predictor (see `workloads.canary_changes.handover`).
    """

    conditions: Conditions
    fields: dict[str, Any]
    leaving: tuple[Canary, ...] = ()
    former: str = ""
    weight_limits: Mapping[str, int] = field(default_factory=dict)
    """The weights that replace canaries' percentages until an update or a promotion has ended."""
    stable_scale: Scale | None = None
    canary_scales: Mapping[str, Scale] = field(default_factory=dict)
    """The sizes that a rollout gives to the predictor, and to its canary by name."""
    alias_wait: AliasWait = NO_WAIT
    gateway_wait: GatewayWait | None = None
    """The awaited action, if only a gateway keeps IngressReady from being True."""

    @classmethod
    def of(cls, service: InferenceService, reader: Reader) -> StatusDraft:
        """Start a draft from the stored status."""
        fields = dict(service.status)
        stored = fields.pop("conditions", None) or ()
        return cls(Conditions.load(_list_ready_dependents(service, reader), stored), fields)

    def reset(self) -> None:
        """Clear everything except the deployment mode."""
        mode = self.fields.get(modes.STATUS_FIELD)
        self.fields = {} if mode is None else {modes.STATUS_FIELD: mode}
        self.conditions = Conditions(self.conditions.dependents)

    def get_component(self, component: str) -> Mapping[str, Any]:
        """Return a component's status."""
        return (self.fields.get("components") or {}).get(component) or {}

    def set_component(self, component: str, status: Mapping[str, Any]) -> None:
        """Replace a component's status without mutating the stored object."""
        self.fields["components"] = {**(self.fields.get("components") or {}), component: status}

    def get_component_url(self, component: str) -> str:
        """Return a component's URL, or "" if it has none yet."""
        return str(self.get_component(component).get("url") or "")

    def overwrite_scheme(self, component: str, scheme: str) -> None:
        """Overwrite a component URL's scheme, as KServe does when it sets the service URL."""
        if component not in (self.fields.get("components") or {}):
            return
        url = urlunsplit(urlsplit(self.get_component_url(component))._replace(scheme=scheme))
        self.set_component(component, {**self.get_component(component), "url": url})

    def publish(self, url: str, address: str) -> None:
        """Set status.url and status.address.url."""
        self.fields["url"] = url
        self.fields["address"] = {**(self.fields.get("address") or {}), "url": address}

    def report_unready(self, verdict: Readiness) -> None:
        """Record in IngressReady why the routes do not serve."""
        status: Status = "Unknown" if verdict.ready is None else "False"
        self.conditions.set("IngressReady", status, verdict.reason, verdict.message)
        self.gateway_wait = verdict.wait

    def dump(self) -> dict[str, Any]:
        """Return the complete status."""
        return {**self.fields, "conditions": self.conditions.dump()}


def _list_ready_dependents(service: InferenceService, reader: Reader) -> tuple[str, ...]:
    """Return the conditions that Ready depends on. A switch includes every component."""
    if (
        not reader.is_enabled(Switch.READY_REQUIRES_COMPONENTS)
        or service.entry == "predictor" == service.components[-1][0]
    ):
        return DEPENDENTS
    return ("IngressReady", *(readiness.READY[name] for name, _ in service.components))


class Forwarding(Value, frozen=True):
    """A second gateway, to which the provider's gateway forwards the service's public hosts."""

    is_bypassed: Callable[[], bool]
    """Returns whether a stored route still serves a public host without it."""
    check_readiness: Callable[[Route], Readiness]


class Tags(Value, frozen=True):
    """The components, the header and the hosts of a service's tag routing.

    The tags' names are `stable` and those of the variants. In Knative mode, they come from the
    components' traffic instead; see `tags.knative_rules`.
    """

    is_enabled: bool = False
    """Whether the service itself has tag routing."""
    components: frozenset[str] = frozenset()
    """The components that have it. In Knative mode, a component's own annotation overrides."""
    header: str = DEFAULT_TAG_HEADER
    hosts: Mapping[str, str] = {}
    """In Standard mode, the public host of each tag, whether its pods are ready or not."""
    findings: tuple[Finding, ...] = ()
    """One finding for each tag that cannot have a host."""


class TagCallers(Value, frozen=True):
    """The handling of the service's tag header by its transformer, its explainer and graphs."""

    is_forwarded: bool = False
    """Whether the transformer forwards it. In Knative mode, that describes only its spec."""
    does_revision_forward: Callable[[str], bool] = lambda _: False
    delivered: Mapping[str, frozenset[str]] = {}
    """In Standard mode, the tags that pass each component although it drops the header."""
    has_public_graph: bool = False
    """Whether a graph may pass on the tag of a client outside the cluster."""
    foreign_tags: tuple[str, ...] = ()
    """The tags that a graph may send the service although they are meant for another step."""
    gateway: LocalGateway | Obstacle | None = None
    """In Knative mode, the gateway of the alias that the transformer calls, if it has one."""


class RoutingContext(Value, frozen=True):
    """The inputs to the routing phase for one service."""

    service: InferenceService
    config: KServeConfig
    ingress: IngressConfig
    provider: str
    labels: Mapping[str, str]
    draft: StatusDraft
    reader: Reader
    tags: Tags
    variants: VariantOptions
    """The service's mirrors and sticky cookie."""
    forwarding: Forwarding | None = None
    stream_timeout: int | None = None
    """If the service streams its responses, the default seconds until one starts."""
    routed_components: tuple[str, ...] = ()
    """In Knative mode, the components whose public hosts Knative does not serve at the gateway."""
    tag_callers: TagCallers = TagCallers()
    is_for_mesh: bool = False
    """Whether the rules are a mesh's, to which the limits of the gateway do not apply."""

    @property
    def traits(self) -> Traits:
        """The provider's traits."""
        return find_traits(self.provider, self.reader)

    def supports(self, *capabilities: Capability) -> bool:
        """Return whether the provider has all these capabilities."""
        return self.reader.providers[self.provider].capabilities.issuperset(capabilities)

    def render_path(self) -> str:
        """Render pathTemplate for the service. Raises PathFault."""
        name, namespace = self.service.name, self.service.namespace
        path = naming.render_path(self.ingress.pathTemplate, name=name, namespace=namespace)
        if self.reader.is_enabled(Switch.VALIDATE_PATH_TEMPLATE):
            return naming.normalize_path(path)
        return path

    def check_readiness(self, route: Route) -> Readiness:
        """Return whether every gateway on the route's path serves it."""
        if self.forwarding:
            return self.forwarding.check_readiness(route)
        return self.reader.providers[self.provider].readiness(route, reads=self.reader)

    def omit_new_components(self) -> RoutingContext:
        """Return the context without the added components that have never been ready.

        The routes of a running service must be able to change while those start.
        """
        new = [
            name
            for name, _ in self.service.components[1:]
            if not self.draft.get_component_url(name)
        ]
        if not new or "address" not in self.draft.fields:
            return self
        return self.omit_components(*new)

    def omit_components(self, *names: str) -> RoutingContext:
        """Return the context for routes that lead to none of these components."""
        raw = self.service.raw
        spec = {key: value for key, value in raw["spec"].items() if key not in names}
        return replace(
            self,
            service=self.service.with_raw({**raw, "spec": spec}),
            routed_components=tuple(name for name in self.routed_components if name not in names),
        )

    def select_standard_gateways(self) -> tuple[GatewayRef, ...]:
        """Return the public gateways in Standard mode: the chosen ones, or the configured ones."""
        chosen = gateway_choice.select_entries(self.service.raw, "Standard", self.reader)
        return chosen or gateways.select_gateways(self.ingress, self.traits)

    def get_backend_name(self, component: str) -> str:
        """Return the name of the Service that receives a component's traffic."""
        if self.draft.former and component == "predictor":
            return self.draft.former
        return self.service.object_name(component)


class RoutingResult(Value, frozen=True):
    """The result of the routing phase.

    `routes` are all desired routes, changed or not. `keep` exempts objects from pruning.
    """

    routes: tuple[Route, ...] = ()
    keep: PrunePolicy = PrunePolicy()
    findings: tuple[Finding, ...] = ()
    errors: tuple[ReconcileFailure, ...] = ()
    requeue_after: float | None = None
    alias_provider: str = ""
    alias_probe: AliasProbe | None = None
    children: tuple[Child, ...] = ()
    patches: tuple[Patch, ...] = ()
