"""The state of the ingressctl installation in a cluster, as read by `check`."""

from collections.abc import Mapping
from typing import NamedTuple

import msgspec

from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core.source.permissions import Feature


class Access(NamedTuple):
    """A request to authorize. An empty `namespace` or `name` means all."""

    verb: str
    group: str
    resource: str
    namespace: str = ""
    name: str = ""


class InstalledController(Record):
    """A controller Deployment, and the flags that it runs with."""

    ref: Ref
    service_account: str
    features: frozenset[Feature]
    providers: tuple[str, ...]
    provider: str = ""
    """The value of --provider, or "" if the configuration selects one."""
    config_namespace: str = ""
    namespaces: tuple[str, ...] = ()
    """The watched namespaces. Empty means all."""
    tls_namespaces: tuple[str, ...] = ()
    knative_config_maps: tuple[str, ...] = ()
    """The ConfigMaps that it watches in Knative's namespace. Empty means all."""
    reads_cluster_scoped: bool = True
    beside_kserve: bool = False
    kserve_release: str = ""
    controllers: tuple[str, ...] = ()
    """The entries of --controllers, in lower case."""
    has_gateway_sidecar: bool = False
    has_guard: bool = False
    activator_service: str = ""
    """The value of --activator-service, or "" for the default."""
    self_signed_secret: str = ""
    """The value of --self-signed-secret."""
    has_prometheus: bool = False
    """Whether --prometheus-url is set, or may be set through the environment."""
    compat: str = "better"
    cluster_domain: str = ""
    ingress_classes: frozenset[str] = frozenset()
    """The full names of the Knative ingress classes that it serves."""
    gateway_service: str = ""
    gateway_internal_service: str = ""

    def is_enabled(self, controller: str) -> bool:
        """Return whether --controllers leaves a controller on."""
        included = [name for name in self.controllers if not name.startswith("-")]
        return f"-{controller}" not in self.controllers and (controller in included or not included)


class Installation(Record):
    """The controllers in a cluster, and facts about them that are not in the snapshot."""

    controllers: tuple[InstalledController, ...] = ()
    denied: Mapping[Ref, tuple[Access, ...]] = msgspec.field(default_factory=dict)
    """The requests that each controller needs but may not make."""
    webhook_configurations: tuple[Raw, ...] | None = None
    """The mutating and validating webhook configurations, or None if they were not read."""
    has_read_config: bool = True
    """Whether the user may read ConfigMaps, so that a missing one really does not exist."""
    unchecked: Mapping[str, str] = msgspec.field(default_factory=dict)
    """The aspects that could not be checked, each with the reason."""
    knative_leases: tuple[Raw, ...] = ()
    """The Leases in Knative's namespace, which are read only if ingressctl is to replace it."""
    webhook_endpoints: tuple[Raw, ...] | None = None
    """The EndpointSlices in the webhooks' namespaces, or None if they were not read."""
    forbidden: frozenset[Kind] = frozenset()
    """The kinds that the user may not read."""
    request_maps: Mapping[Ref, Raw | None] = msgspec.field(default_factory=dict)
    """The readable ConfigMaps that rollout plans name. None stands for one that does not exist."""
    service_crd: Raw | None = None
    """The CRD of InferenceServices, which is read only if ingressctl has replaced KServe."""


def get_service_ref(webhook: Raw) -> Ref | None:
    """Return the Service that a webhook calls, or None if it has a URL."""
    service = (webhook.get("clientConfig") or {}).get("service")
    return Ref("", "Service", service["namespace"], service["name"]) if service else None


def list_selected_labels(webhook: Raw) -> tuple[str, ...]:
    """Return the labels that an object must have for a webhook to be called."""
    selector = webhook.get("objectSelector") or {}
    terms = selector.get("matchExpressions") or ()
    required = (term["key"] for term in terms if term.get("operator") in ("Exists", "In"))
    return (*(selector.get("matchLabels") or ()), *required)
