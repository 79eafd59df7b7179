"""The revision state of an in-cluster activator, and the interface of its cache."""

from collections.abc import Callable
from typing import NamedTuple, Protocol

from ingressctl.api.records import Record

_LONG_TIMEOUT_SECONDS = 60


class RevisionKey(NamedTuple):
    """Identifies a revision."""

    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.name}.{self.namespace}"


class Timeouts(NamedTuple):
    """A request's limits in seconds."""

    from_arrival: float
    once_started: float = 0
    """If set, this replaces the other when the response starts. It counts from the forwarding."""
    has_queue_proxy: bool = True

    @property
    def is_long(self) -> bool:
        """Whether the queue-proxy may time a response's start, where it ends little later."""
        return self.has_queue_proxy and self.from_arrival >= _LONG_TIMEOUT_SECONDS


class RevisionSpec(Record):
    """The parts of a Revision's spec that affect its requests."""

    timeouts: Timeouts
    container_concurrency: int = 0
    is_h2c: bool = False
    needs_kubelet: bool = False
    """Whether a pod has probes that only the kubelet runs, so that it must be Ready first."""


class Pods(Record):
    """The ``IP:PORT`` addresses of a revision's pods. Terminating pods are left out."""

    ready: frozenset[str] = frozenset()
    not_ready: frozenset[str] = frozenset()


class PrivateService(Record):
    """The Service that selects a revision's pods."""

    host: str = ""
    address: str = ""


class Position(Record):
    """An activator's place among those that serve a revision. The default is to be alone."""

    number: int = 0
    total: int = 1


class MeshConfig(Record):
    """The service mesh settings of config-network."""

    mode: str = "auto"
    """``auto``, ``enabled`` or ``disabled``."""

    is_passthrough: bool = False
    """Whether a header makes the mesh deliver a request to the pod that it is addressed to."""

    @property
    def allows_service(self) -> bool:
        """Whether requests may go to the private Service instead of a pod."""
        return self.mode != "disabled" and not self.is_passthrough


class RevisionState(Record):
    """Everything that the activator needs to serve a revision."""

    spec: RevisionSpec
    pods: Pods = Pods()
    service: PrivateService = PrivateService()
    position: Position = Position()
    mesh: MeshConfig = MeshConfig()


class RevisionSource(Protocol):
    """A cache of the cluster's revisions."""

    @property
    def is_synced(self) -> bool:
        """Whether the cache has been filled."""

    def get(self, key: RevisionKey) -> RevisionState | None:
        """Return a revision's state, or None if it does not exist."""

    def subscribe(self, on_change: Callable[[RevisionKey], None]) -> None:
        """Call `on_change` whenever the state of a revision may have changed."""
