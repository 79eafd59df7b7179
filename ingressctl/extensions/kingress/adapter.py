"""The interface through which a provider serves KIngresses in place of a Knative adapter.

Each provider's `Adapter` is found through `adapter_registry`. The source parses and
validates the KIngress, resolves conflicts, probes the gateways and writes the status. The adapter
reads its own ConfigMap and decides which objects and gateways serve the KIngress.
"""

from collections.abc import Callable, Mapping
from typing import Protocol, runtime_checkable

from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.probes import Scheme
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value


class TranslationError(Exception):
    """The KIngress cannot be served. Its stored objects are kept and a condition says why."""

    def __init__(self, reason: str, message: str) -> None:
        super().__init__(message)
        self.reason = reason


class LoadBalancer(Value, frozen=True):
    """A gateway's address in the status. Without any address, only the mesh serves the hosts."""

    domain_internal: str = ""
    ip: str = ""


class Probe(Value, frozen=True):
    """Hosts that every pod of a gateway must serve before the KIngress is Ready.

    The pods are the ready endpoints of `service`. `port` is a port of that Service. A gateway
    without a Service is probed at `addresses` instead.
    """

    hosts: tuple[str, ...]
    service: Ref | None = None
    port: int = 80
    scheme: Scheme = "http"
    paths: tuple[str, ...] = ()
    """The paths to request. By default, one that matches the first path of the host's rule."""
    key: str = ""
    """Groups the probes that `HasPassed` reports on together, such as those of one HTTPRoute."""
    version: str = ""
    """The expected value of the hash header. The default is the hash of the KIngress."""
    addresses: tuple[str, ...] = ()
    accepts_redirect: bool = False
    """Whether a redirect to HTTPS passes, for hosts that cannot be probed in any other way."""
    proxy_protocol: bool = False


class Pending(Value, frozen=True):
    """An intermediate step that keeps the KIngress from becoming Ready.

    `reason` and `message` override those of the Ready condition. `is_configured` sets the
    NetworkConfigured condition. With `is_failed`, the KIngress is not Ready instead of Unknown.
    """

    reason: str = ""
    message: str = ""
    is_configured: bool = False
    is_failed: bool = False


class Translation(Value, frozen=True):
    """The objects, gateway addresses and probes for one KIngress.

    `objects` are in its namespace and have its owner reference. Other owned objects of the
    adapter's `kinds` are deleted. A provider that serves proxies itself returns `routes` instead.
    """

    objects: tuple[Raw, ...] = ()
    routes: tuple[Route, ...] = ()
    shared: SharedChanges = SharedChanges()
    public: LoadBalancer = LoadBalancer()
    private: LoadBalancer = LoadBalancer()
    probes: tuple[Probe, ...] = ()
    pending: Pending | None = None
    keeps_stale: bool = False
    """Whether owned objects that are missing from `objects` are kept for now."""
    error: TranslationError | None = None
    """A failure that is reported although the rest of the translation is applied."""
    findings: tuple[Finding, ...] = ()


HasPassed = Callable[[str, str], bool]
"""Return whether the probes with a key and version have passed on every pod.

It is always true where nothing probes, so that a preview shows the final state.
"""


class Access(Value, frozen=True):
    """The kinds that an adapter uses, and how it marks its objects.

    The kinds determine its RBAC rules and watches. Every adapter can also read Services,
    EndpointSlices, Secrets and Knative's ConfigMaps. The marks are used after a restore.
    """

    owned: tuple[Kind, ...] = ()
    """The kinds of `Translation.objects`."""
    shared: tuple[Kind, ...] = ()
    """The kinds of shared objects that are created and deleted."""
    edited: tuple[Kind, ...] = ()
    read: tuple[Kind, ...] = ()
    owner_label: str = ""
    """The label in which owned objects name their KIngress, if it is not the usual one."""
    name_unlabeled_child: Callable[[str], str] | None = None
    """Return the name of a KIngress's child KIngress, which has no label for its parent."""


class Adapter(Protocol):
    """The KIngress support of a provider. All methods are pure."""

    ingress_class: str
    access: Access
    rejects_conflicts: bool
    """Whether Knative's adapter rejects a KIngress whose host is taken, as Kourier does."""

    def translate(self, ingress: KIngress, *, reader: Reader, has_passed: HasPassed) -> Translation:
        """Translate a valid KIngress. Raises TranslationError or ConfigError."""
        ...

    def finalize(self, ingress: KIngress, *, reader: Reader) -> SharedChanges:
        """Return the changes that remove every trace of a KIngress from shared objects.

        The KIngress may be invalid, and its Secrets may no longer exist.
        """
        ...


@runtime_checkable
class RouteBuilder(Protocol):
    """An adapter whose proxies can also serve a KIngress of another class."""

    def build_route(self, ingress: KIngress, *, reader: Reader) -> Route:
        """Return the route, including its probe rules. Raises TranslationError."""
        ...


def read_config(name: str, reader: Reader) -> Mapping[str, str]:
    """Return the data of a ConfigMap in Knative's namespace, which is empty if it is missing.

    The result is shared by all KIngresses. Parse it inside `Reader.derived` to share that too.
    """

    def read(inner: Reader) -> Mapping[str, str]:
        obj = inner.get(Ref("", "ConfigMap", inner.settings.knative_namespace, name)) or {}
        return {key: str(value or "") for key, value in (obj.get("data") or {}).items()}

    return reader.derived(("knative-config", reader.settings.knative_namespace, name), read)
