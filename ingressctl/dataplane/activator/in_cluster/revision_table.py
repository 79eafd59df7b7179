"""The revisions that have had requests, and the bookkeeping that both request paths share."""

from collections.abc import Callable

from ingressctl.api.records import Record
from ingressctl.dataplane.activator import load_balancer
from ingressctl.dataplane.activator.in_cluster.load_reporter import LoadReporter
from ingressctl.dataplane.activator.in_cluster.memory_budget import DEFAULT_MIB, MemoryBudget
from ingressctl.dataplane.activator.in_cluster.metrics import ActivatorMetrics
from ingressctl.dataplane.activator.in_cluster.revision_pods import Probe, RevisionPods
from ingressctl.dataplane.activator.throttler import MAX_REQUESTS, Throttler
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionSource

DELETED = "the revision was deleted"


class QueueSettings(Record):
    """The queue size and load balancing policy of each revision, and the memory of all."""

    max_requests: int = MAX_REQUESTS
    prefers_least_busy: bool = True
    memory_mib: int = DEFAULT_MIB


class RevisionTable:
    """Adds a revision when it is first needed, so that an unused one costs nothing.

    `on_change` is called when a revision's state or usable pods may have changed, and when one of
    its requests starts to wait.
    """

    def __init__(self, source: RevisionSource, probe: Probe, settings: QueueSettings) -> None:
        self.source, self.settings, self._probe = source, settings, probe
        self._revisions: dict[RevisionKey, RevisionPods] = {}
        self.budget = MemoryBudget(settings.memory_mib << 20)
        self.reporter = LoadReporter()
        self.metrics = ActivatorMetrics(lambda: len(self.reporter.clients))
        self.on_change: Callable[[RevisionKey], None] = lambda _: None
        self.on_delete: Callable[[RevisionKey], None] = lambda _: None
        source.subscribe(self._update)

    def get(self, key: RevisionKey) -> RevisionPods | None:
        """Return a revision's pods and queue, or None if it does not exist."""
        return self._revisions.get(key) or self._add(key)

    def _add(self, key: RevisionKey) -> RevisionPods | None:
        state = self.source.get(key)
        if state is None:
            return None
        policy = load_balancer.Policy.LEAST_BUSY
        if not self.settings.prefers_least_busy:
            policy = load_balancer.choose_knative_policy(state.spec.container_concurrency)
        throttler = Throttler(self.settings.max_requests, policy)
        pods = RevisionPods(state, throttler, self._probe, lambda: self.on_change(key))
        self._revisions[key] = pods
        self.metrics.add_revision(key, pods, self.budget)
        return pods

    def _update(self, key: RevisionKey) -> None:
        if key not in self._revisions:
            return
        if state := self.source.get(key):
            self._revisions[key].update(state)
        else:
            self.on_delete(key)
            self._revisions.pop(key).close(DELETED)
            self.metrics.remove_revision(key)
