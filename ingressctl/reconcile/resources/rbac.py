"""The controller's RBAC rules, from which the Helm chart's roles are generated.

Each rule lists the features that need it, such as a provider, workload management or Knative. The
watched resources come from the same table, so the controller requests nothing without permission.
Tests check that every permission is used.

Objects are written with server-side apply, which needs `create` and `patch` but not `update`.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Literal, Protocol

from ingressctl.api.knative.ingresses import CLASS_SUFFIX
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import Record, replace
from ingressctl.core.kinds import (
    CONFIG_MAP,
    DEPLOYMENT,
    HPA,
    HTTP_ROUTE,
    KNATIVE_ROUTE,
    KNATIVE_SERVICE,
    OPENSHIFT_ROUTE,
    SCALED_OBJECT,
    SERVICE,
    VIRTUAL_SERVICE,
    Resource,
)
from ingressctl.core.provider import get_traits
from ingressctl.core.routing import alias_service
from ingressctl.core.settings import Part
from ingressctl.core.snapshot import Kind
from ingressctl.core.source import permissions
from ingressctl.core.source.permissions import (
    ALIASES,
    KINGRESS,
    KNATIVE,
    OBJECTS,
    READ,
    ROLLOUTS,
    ROUTES,
    SERVING,
    WORKLOADS,
    WRITES,
    Feature,
    PolicyRule,
)
from ingressctl.core.source.pod_mutation import PODS
from ingressctl.extensions.kingress import adapter as adapters
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.extensions.serving.resources import (
    ENDPOINT_SLICE,
    ENDPOINTS,
    POD_AUTOSCALER,
    REVISION,
)
from ingressctl.extensions.serving.resources import KINGRESS as KINGRESS_RESOURCE
from ingressctl.reconcile.resources import kind_names, kinds
from ingressctl.sources import registry

RoleScope = Literal["everywhere", "config", "knative", "own", "tls", "activator", "gateway"]
"""The namespaces of a role: all watched ones, KServe's, Knative's, the controller's own, those of
--gateway-tls-namespace, that of --activator-service, or those of the built-in gateway."""


LEASE = "ingressctl-controller"
BASELINE = "ingressctl-routing-baseline"
CERTIFICATES = "ingressctl-xds-certificates"
LAST_VALID = "ingressctl-xds-last-valid"
XDS_SERVICE = "ingressctl-xds"
"""The Service that proxies connect to. The xDS server's certificate is issued for it."""
WEBHOOK_SERVICE = "ingressctl-webhook"
"""The Service that the API server calls. The webhook's certificate is issued for it."""
WEBHOOK_CERTIFICATES = "ingressctl-webhook-certificates"
ROUTE_PINS_SUFFIX = "-route-pins"
"""Appended to the name of the webhook configurations, for the one that keeps Routes pinned."""

LEADER: Feature = "leader"
ISSUES_WEBHOOK_CERTIFICATES: Feature = "webhook-certificates"
GATEWAY_TLS: Feature = "gateway-tls"
SECOND_HOP: Feature = "second-hop"
MOVES: Feature = "moves"
"""Several providers that write route objects, and so can serve at the same time."""
XDS = "provider:envoy"


class ProviderInfo(Protocol):
    """The parts of a provider that determine its permissions."""

    @property
    def name(self) -> str:
        """The provider's name in the configuration."""
        ...

    @property
    def kinds(self) -> tuple[Kind, ...]:
        """The kinds that the provider writes."""
        ...


class Role(Record):
    """Rules that are granted together as a ClusterRole or a namespaced Role."""

    name: str
    scope: RoleScope
    rules: tuple[PolicyRule, ...]
    when: tuple[Feature, ...] = ()


EXTRA_WRITES: Mapping[Kind, tuple[tuple[str, tuple[str, ...]], ...]] = {
    # OpenShift requires this permission for a Route that sets its own host.
    OPENSHIFT_ROUTE: (("routes/custom-host", ("create", "update")),),
}
"""Additional subresources and verbs required to write a kind."""


WATCH_LABELS: Mapping[Kind, str] = {
    kind: label for source in registry.PRIMARY for kind, label in source.inputs.watch_labels.items()
}
"""Kinds that are watched only with this label in workload namespaces."""


def _allow_read(kind: Kind, *when: Feature) -> PolicyRule:
    return permissions.allow_read(kinds.BY_IDENTITY[kind], *when)


def _allow_write(kind: Kind, *when: Feature) -> PolicyRule:
    return permissions.allow_write(kinds.BY_IDENTITY[kind], *when)


BASE = Role(
    "base",
    "everywhere",
    (
        *(rule for source in registry.PRIMARY for rule in source.permissions),
        *(
            permissions.allow_read(item, *filter(None, (source.feature,)))
            for source in registry.SOURCES
            for item in source.inputs.related
        ),
        _allow_read(SERVICE),
        _allow_read(DEPLOYMENT, OBJECTS),
        *(rule for source in registry.PROXY_ONLY for rule in source.permissions),
        *dict.fromkeys(
            rule
            for source in registry.SERVING
            if source.feature == SERVING
            for rule in source.permissions
        ),
        PolicyRule("events.k8s.io", "events", ("create",), (WRITES,)),
    ),
)
"""The role that every installation needs."""


def _allow_revision_upkeep(*when: Feature) -> tuple[PolicyRule, ...]:
    """Return the RBAC rules with which a rollout manages revisions.

    It scales them, parks retired ones, and edits the KIngress of a frozen Route.
    """
    resources = (REVISION, POD_AUTOSCALER, KINGRESS_RESOURCE)
    scale = replace(_allow_write(DEPLOYMENT, *when), resource="deployments/scale", verbs=("patch",))
    return (
        *(permissions.allow_read(resource, *when) for resource in resources),
        *(permissions.allow_write(resource, *when, verbs=("patch",)) for resource in resources),
        scale,
    )


COMPONENTS = Role(
    "workloads",
    "everywhere",
    (
        _allow_write(SERVICE),
        _allow_write(DEPLOYMENT),
        _allow_write(KNATIVE_SERVICE, KNATIVE),
        *_allow_revision_upkeep(KNATIVE),
        _allow_read(HPA),
        _allow_write(HPA),
        _allow_read(SCALED_OBJECT),
        _allow_write(SCALED_OBJECT),
        _allow_read(CONFIG_MAP),
        _allow_write(CONFIG_MAP),
        PolicyRule("", "pods", ("patch",), (WRITES,)),  # so that routers reload their graph
        permissions.allow_read(kinds.QUOTAS),
    ),
    (WORKLOADS,),
)
"""The role for managing component and router workloads in place of KServe."""

KSERVE_ROLLOUTS = Role(
    "rollouts",
    "everywhere",
    (
        *(
            replace(_allow_write(kind), verbs=("patch",))
            for kind in (inferenceservices.KIND, KNATIVE_SERVICE, KNATIVE_ROUTE)
        ),
        _allow_read(KNATIVE_ROUTE),
        *_allow_revision_upkeep(),
        permissions.allow_read(kinds.QUOTAS),
    ),
    (ROLLOUTS,),
)
"""The role for steering the revisions that KServe creates."""

KSERVE_ALIASES = Role(
    "aliases",
    "everywhere",
    (
        *map(_allow_read, (DEPLOYMENT, inferencegraphs.KIND, *alias_service.POLICY_KINDS)),
        *(
            replace(_allow_write(kind), verbs=("patch",))  # for replacing the callers' pods
            for kind in (inferenceservices.KIND, inferencegraphs.KIND)
        ),
        permissions.allow_children(kinds.BY_IDENTITY[inferenceservices.KIND]),
        *map(_allow_write, (SERVICE, HTTP_ROUTE)),
        _allow_write(VIRTUAL_SERVICE, "provider:istio"),
    ),
    (ALIASES,),
)
"""The role for adding aliases to the routes that KServe writes."""

CONFIGURATION = (
    Role(
        "configuration",
        "config",
        (
            _allow_read(CONFIG_MAP),
            # Server-side apply names the object, so even its creation can be limited by name.
            PolicyRule("", "configmaps", ("create", "patch"), (WRITES, ROUTES), names=(BASELINE,)),
        ),
    ),
    Role("knative-configuration", "knative", (_allow_read(CONFIG_MAP),), (KNATIVE,)),
)
"""The roles for reading ConfigMaps in the KServe and Knative namespaces."""

KNATIVE_SERVING = (
    Role("knative-leases", "knative", (permissions.allow_read(kinds.LEASES),), (SERVING,)),
    Role(
        "activator-endpoints",
        "activator",
        (permissions.allow_read(ENDPOINTS), permissions.allow_read(ENDPOINT_SLICE)),
        (SERVING,),
    ),
)
"""The roles for detecting Knative's own controller, and for finding the activator's pods."""

GATEWAY_ENDPOINTS = Role(
    "gateway-endpoints",
    "gateway",
    (_allow_read(SERVICE), permissions.allow_read(ENDPOINT_SLICE)),
    (XDS, f"{KINGRESS}:kourier"),
)
"""The role for finding the Envoy pods to probe, if their namespace is not among the watched."""

COORDINATION = (
    Role(
        "leader",
        "own",
        (
            PolicyRule(
                "coordination.k8s.io", "leases", ("create",)
            ),  # create cannot be name-scoped
            PolicyRule("coordination.k8s.io", "leases", ("get", "update"), names=(LEASE,)),
        ),
        (LEADER, WRITES),
    ),
    Role(
        "certificates",
        "own",
        (
            PolicyRule("", "secrets", ("create",), (WRITES,)),
            PolicyRule("", "secrets", ("get",), names=(CERTIFICATES, LAST_VALID)),
            PolicyRule("", "secrets", ("patch",), (WRITES,), names=(CERTIFICATES, LAST_VALID)),
        ),
        (XDS, WRITES, ROUTES),
    ),
)
"""The roles for state that replicas share: the leader Lease and the xDS server's Secrets."""

SERVING_CERTIFICATES = (
    Role(
        "webhook-certificates",
        "own",
        (
            PolicyRule("", "secrets", ("create",)),
            PolicyRule("", "secrets", ("get", "patch"), names=(WEBHOOK_CERTIFICATES,)),
        ),
        (ISSUES_WEBHOOK_CERTIFICATES,),
    ),
    Role("gateway-certificates", "tls", (PolicyRule("", "secrets", READ),), (GATEWAY_TLS,)),
)
"""The roles for the webhook's certificate and for those that the built-in gateway serves."""


def build_provider_role(provider: ProviderInfo) -> Role:
    """Return the role for the kinds that a provider reads and writes.

    Raises KeyError if a kind is not in `kinds.BY_IDENTITY`.
    """
    written = [
        rule
        for kind in alias_service.list_written_kinds(provider.kinds)
        for rule in _list_route_write_rules(kind)
    ]
    traits = get_traits(provider)
    read_kinds = (*provider.kinds, *traits.extra_reads, *traits.policy_kinds)
    read = [_allow_read(kind) for kind in read_kinds if kind != SERVICE]  # BASE covers these
    read += (
        _allow_read(kind, OBJECTS) for kind in alias_service.POLICY_KINDS if traits.in_cluster_split
    )
    read += (_allow_read(kind, MOVES) for kind in traits.gateway_kinds if kind not in read_kinds)
    return Role(
        f"provider-{provider.name.replace('_', '-')}",
        "everywhere",
        (*read, *written),
        (get_provider_feature(provider.name),),
    )


def _build_adapter_role(adapter: adapters.Adapter) -> Role:
    """Return the role for the objects that serve the KIngresses of one class."""
    access, feature = adapter.access, get_class_feature(adapter.ingress_class)
    written = dict.fromkeys((*access.owned, *access.shared))
    edited = (kind for kind in access.edited if kind not in written)
    rules = (
        *map(_allow_read, dict.fromkeys((*written, *access.edited, *access.read))),
        *map(_allow_write, written),
        *(replace(_allow_write(kind), verbs=("patch",)) for kind in edited),
    )
    return Role(feature.replace(":", "-"), "everywhere", rules, (feature,))


def _build_hop_role(provider: ProviderInfo) -> Role:
    """Return the role for finding the second hop's pods, and for the objects in its namespace."""
    traits = get_traits(provider)
    unwritten = (SERVICE, *traits.gateway_kinds)
    written = [kind for kind in (*provider.kinds, *traits.extra_reads) if kind not in unwritten]
    rules = (
        *GATEWAY_ENDPOINTS.rules,
        *map(_allow_read, written),
        *(_allow_write(kind, ROUTES) for kind in written),
    )
    name = f"{SECOND_HOP}-{provider.name.replace('_', '-')}"
    return Role(name, "gateway", rules, (SECOND_HOP, get_provider_feature(provider.name)))


def get_class_feature(ingress_class: str) -> Feature:
    """Return the feature name for a Knative ingress class."""
    return f"{KINGRESS}:{ingress_class.removesuffix(CLASS_SUFFIX)}"


def _list_route_write_rules(kind: Kind) -> Iterator[PolicyRule]:
    rule = _allow_write(kind, ROUTES)
    yield rule
    for resource, verbs in EXTRA_WRITES.get(kind, ()):
        yield replace(rule, resource=resource, verbs=verbs)


def get_provider_feature(provider: str) -> Feature:
    """Return the feature name for a provider."""
    return f"provider:{provider}"


def list_roles(providers: Iterable[ProviderInfo]) -> tuple[Role, ...]:
    """Return every role that an installation with these providers might need."""
    ordered = sorted(providers, key=lambda item: item.name)
    adapter_roles = map(
        _build_adapter_role, filter(None, map(adapter_registry.get_adapter, ordered))
    )
    provider_roles = (*map(build_provider_role, ordered), *(r for r in adapter_roles if r.rules))
    namespaced = (*CONFIGURATION, *COORDINATION, *SERVING_CERTIFICATES, *KNATIVE_SERVING)
    hop_roles = (
        _build_hop_role(provider) for provider in ordered if get_traits(provider).forwards_to_hop
    )
    parts = (BASE, COMPONENTS, KSERVE_ROLLOUTS, KSERVE_ALIASES)
    return (*parts, *provider_roles, *namespaced, GATEWAY_ENDPOINTS, *hop_roles)


def select_features(
    *,
    providers: Iterable[str],
    write: frozenset[Part],
    knative: bool,
    dry_run: bool = False,
    leader: bool = True,
    pods: bool = False,
    ingress_classes: Collection[str] = (),
    second_hop: bool = False,
    llm_services: bool = False,
) -> frozenset[Feature]:
    """Return the features that the given `run` settings enable."""
    chosen = {KNATIVE: knative, WRITES: not dry_run, LEADER: leader, PODS: pods}
    chosen |= {KINGRESS: bool(ingress_classes), SECOND_HOP: second_hop}
    chosen[OBJECTS] = write != {ROLLOUTS}
    chosen[permissions.LLM_SERVICES] = llm_services
    chosen |= dict.fromkeys(map(get_class_feature, ingress_classes), True)
    provided = set(map(get_provider_feature, providers))
    chosen[MOVES] = len(provided - {XDS}) > 1
    chosen[ALIASES] = bool(provided) and not chosen[OBJECTS]
    enabled = (feature for feature, is_on in chosen.items() if is_on)
    return frozenset((*enabled, *write, *provided))


def filter_roles(all_roles: Iterable[Role], features: Iterable[Feature]) -> tuple[Role, ...]:
    """Return the roles and rules that the features need, omitting empty roles."""
    enabled = frozenset(features)
    return tuple(
        replace(role, rules=rules)
        for role in all_roles
        if enabled.issuperset(role.when)
        and (rules := tuple(rule for rule in role.rules if enabled.issuperset(rule.when)))
    )


def list_watched(
    all_roles: Iterable[Role], features: Iterable[Feature]
) -> tuple[tuple[Resource, RoleScope], ...]:
    """Return the resources to watch for the features, each with its scope."""
    known = (
        kinds.LEASES,
        kinds.QUOTAS,
        *kind_names.DESCENDANT_RESOURCES,
        *kinds.BY_IDENTITY.values(),
    )
    by_plural = {(item.group, item.plural): item for item in known}
    found = (
        (by_plural[rule.group, rule.resource], role.scope)
        for role in filter_roles(all_roles, features)
        for rule in role.rules
        if "watch" in rule.verbs
    )
    return tuple(dict.fromkeys(found))


def list_watch_selectors(kind: Kind, features: Collection[Feature]) -> tuple[str, ...]:
    """Return a label selector for each watch of a kind in workload namespaces; "" matches all.

    A selector cannot express "or", so several labels take several watches, which do not overlap.
    """
    enabled = (
        source for source in registry.SOURCES if not source.feature or source.feature in features
    )
    labels = list(
        dict.fromkeys(filter(None, (source.inputs.watch_labels.get(kind) for source in enabled)))
    )
    selectors = (
        ",".join((label, *(f"!{earlier}" for earlier in labels[:index])))
        for index, label in enumerate(labels)
    )
    return tuple(selectors) or ("",)
