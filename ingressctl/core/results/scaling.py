"""The interface between the PodAutoscaler reconciler and the controller's running autoscaler.

The reconciler states what to measure and reads the latest decision. The autoscaler measures in the
background, and requeues the PodAutoscaler when its decision changes.
"""

from typing import Literal, NamedTuple, Protocol

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.values import Value

SCALE_REASON = "ingressctl.dev/scale-reason"
"""The key in a PodAutoscaler's status.annotations that says why the revision has its size."""

NO_ENDPOINTS = "NoEndpoints"
NO_STAT = "DidNotReceiveStat"
COLLECTION_FAILED = "CollectionFailed"
"""The reasons of a Metric that is not ready."""

ScrapeMode = Literal["auto", "pods", "service", "passthrough"]
"""The scrape path to queue-proxies. "auto" uses the Service if a mesh blocks the pods, and
"passthrough" asks the mesh for a specific pod."""


class ScalingSpec(Record):
    """The autoscaling settings of one revision. Durations are in seconds."""

    metric: str
    target: float
    """The load per replica that the autoscaler aims for."""

    capacity: float
    """The load that one replica can handle."""

    target_burst_capacity: float
    container_concurrency: int
    """The hard limit of requests per replica. 0 means no limit."""

    timeout: float
    stable_window: int
    panic_window: int
    is_weighted: bool
    panic_threshold: float
    max_scale_up_rate: float
    max_scale_down_rate: float
    scale_down_delay: float
    min_scale: int
    max_scale: int
    """0 means no limit."""

    initial_scale: int
    activation_scale: int
    can_scale_to_zero: bool
    retention: float
    """The seconds for which the last replica is kept after the revision has become idle."""

    is_reachable: bool
    """Whether any route leads to the revision."""

    stream_timeout: float = 0
    """If set, this replaces `timeout` once a response has started."""

    @property
    def lower_bound(self) -> int:
        """The minimum that applies. A revision without a route has none."""
        return self.min_scale if self.is_reachable else 0


class Decision(NamedTuple):
    """A number of replicas and why it was chosen."""

    replicas: int
    reason: str
    limit: str = ""
    """The name of the last rule that overrode the size that the load calls for."""

    def override(self, replicas: int, cause: str, limit: str = "") -> Decision:
        """Return another number, and add the cause to the reason if the number differs."""
        if replicas == self.replicas:
            return self
        return Decision(replicas, f"{self.reason}; {cause}", limit)


class Pod(Value, frozen=True):
    """A ready pod. `started` is a Unix time."""

    address: str
    started: float = 0


class ScrapeTarget(Value, frozen=True):
    """A revision's private Service. `address` is its cluster IP, or else its DNS name."""

    host: str
    address: str
    mode: ScrapeMode = "auto"


class ScalingRequest(Value, frozen=True):
    """The autoscaler's input for one revision."""

    spec: ScalingSpec
    replicas: int
    """The current size of the Deployment."""

    pods: tuple[Pod, ...] = ()
    target: ScrapeTarget | None = None
    """None if every request passes through the activator, so that pods need not be scraped."""

    is_proxied: bool = False
    """Whether the ServerlessService is in Proxy mode."""

    desired: Decision | None = None
    """The decision after the bounds, which is only exported as a metric."""


class ScalingState(Value, frozen=True):
    """The autoscaler's result for one revision. None means that it is not known."""

    decision: Decision | None = None
    needs_activator: bool | None = None


class ScrapeFailure(Value, frozen=True):
    """The reason and message of a Metric that is not ready."""

    reason: str
    message: str


class AutoscalerView(Protocol):
    """The results of a running autoscaler."""

    def get_state(self, autoscaler: Raw) -> ScalingState:
        """Return the result for a PodAutoscaler."""
        ...

    def get_scrape_failure(self, metric: Ref) -> ScrapeFailure | None:
        """Return why the pods of a Metric's revision cannot be scraped, or None."""
        ...
