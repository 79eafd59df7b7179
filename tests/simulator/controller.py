"""One process of the real controller, with its watches, and without its network I/O."""

import asyncio
import contextlib
from collections import defaultdict, deque
from datetime import datetime, timedelta
from functools import partial
from typing import NamedTuple
from unittest import mock

import orjson

from ingressctl.api.refs import Ref, ref_of, version_of
from ingressctl.cluster.client import codec, rest
from ingressctl.cluster.controller import serving_gate, serving_runtime
from ingressctl.cluster.controller.guard import mass_change_guard
from ingressctl.cluster.controller.probes import alias_client, probe_client
from ingressctl.cluster.controller.reconcile_loop import Controller
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.core.kinds import Resource
from ingressctl.core.results.scaling import Decision, ScalingState
from ingressctl.core.store.serialization import ObjectScanner
from ingressctl.extensions.serving.resources import POD_AUTOSCALER
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.resources import rbac
from tests.simulator.api import START, Client

STABLE_WINDOW_SECONDS = 60


class IdleAutoscaler:
    """Keeps each revision at its minimum size, behind the activator, unless it has load."""

    def __init__(self, cluster, *_, requeue, **__):
        self._loop, self._requeue, self._busy_until = cluster.loop, requeue, {}
        self._demand = cluster.pods.demand
        cluster.autoscaler = self

    def set_demand(self, ref, count):
        """Set how many pods a PodAutoscaler's load takes."""
        if self._demand.get(ref, 0) != count:
            self._demand[ref] = count
            self._requeue(ref)

    def wake(self, namespace, revision):
        """Count one request."""
        ref = Ref(*POD_AUTOSCALER.identity, namespace, revision)
        self._busy_until[ref] = self._loop.time() + STABLE_WINDOW_SECONDS
        for delay in (0, STABLE_WINDOW_SECONDS + 1):
            self._loop.call_later(delay, self._requeue, ref)

    async def run(self):
        pass

    def get_state(self, autoscaler):
        is_busy = self._loop.time() < self._busy_until.get(ref_of(autoscaler), 0)
        decision = Decision(1, "a request") if is_busy else Decision(0, "no load")
        if count := self._demand.get(ref_of(autoscaler)):
            decision = Decision(count, "load")
        return ScalingState(decision, needs_activator=True)

    def get_scrape_failure(self, metric):
        return None

    def watch(self, autoscaler, request):
        pass

    def forget(self, ref):
        pass


@contextlib.contextmanager
def replace_io(cluster):
    """Replace what the controller would measure or ask outside of the API server."""

    class LocalClock(datetime):
        @classmethod
        def now(cls, _=None):
            return START + timedelta(seconds=cluster.loop.time())

    with (
        mock.patch.object(rest, "datetime", LocalClock),
        mock.patch.object(probe_client, "send", cluster.network.send_probe),
        mock.patch.object(alias_client, "send", cluster.network.send_alias_probe),
        mock.patch.object(serving_runtime, "AutoscalerRuntime", partial(IdleAutoscaler, cluster)),
        # These only poll, which would take most of the CPU time of an idle minute.
        mock.patch.object(mass_change_guard, "POLL_SECONDS", 2.0),
        mock.patch.object(serving_gate, "POLL_SECONDS", 600.0),
    ):
        yield


class _Recorder:
    """Stands in for the Event recorder and the cache's observer."""

    def __init__(self, cluster):
        self._cluster = cluster

    def record(self, obj, event, **_):
        self._cluster.events.append(event)
        self._cluster.on_event(obj, event)

    def __getattr__(self, name):
        return lambda *_, **__: None


class _Informer(NamedTuple):
    resource: Resource
    namespace: str
    served_versions: frozenset[str] = frozenset()
    synced_version: int = 0


_ROLES = rbac.list_roles(registry.load_providers().values())
_FEATURES = {feature for role in _ROLES for part in (role, *role.rules) for feature in part.when}
WATCHED = {resource.identity: resource for resource, _ in rbac.list_watched(_ROLES, _FEATURES)}
"""Every kind that the controller reads with any of its features."""


class Process(Controller):
    """A controller that runs from its creation until `kill`, as the only replica."""

    serves_envoy = True

    def __init__(self, cluster, installation=None, is_reconciled=lambda _: True):
        installation, recorder = installation or cluster.installation, _Recorder(cluster)
        serving = pipeline.SERVING if installation.settings.replaces_serving else {}
        sources = [
            item for item in {**pipeline.SOURCES, **serving}.items() if is_reconciled(item[0])
        ]
        self._envoy = cluster.envoy if installation.providers and self.serves_envoy else None
        cluster.timing.shuffle(sources)  # the order in which a new controller reaches the kinds
        super().__init__(
            Client(cluster.api, cluster.timing.draw_request),
            installation.settings,
            providers=installation.providers,
            sources=dict(sources),
            options=installation.options,
            metrics=Metrics(),
            observer=recorder,
            recorder=recorder,
            may_write=lambda: self._is_alive,
            route_sink=self._envoy and self._envoy.connect(self.requeue),
        )
        self.retrying = set()
        """The objects whose last reconcile failed."""
        self._cluster, self._is_alive = cluster, True
        self._in_transit, self._synced = defaultdict(deque), defaultdict(int)
        self.cache._get_synced_version = lambda ref: self._synced[ref.group_kind]  # no informers
        self._reporter.report_internal_error = self._handle_bug
        for ref, obj in cluster.api.objects.items():
            if not self._is_denied(ref):
                self.cache.put(_scan(obj))
        for kind, namespace in cluster.denied:
            self.end_watch(kind, namespace)
        cluster.api.watchers.append(self._watch)
        self.task = cluster.loop.create_task(self.run())

    @property
    def is_idle(self):
        """Whether only a timer or a new change can cause the next reconcile."""
        is_behind = any(self._in_transit.values())
        return self.cache.running and self.queue.idle and not is_behind

    def kill(self):
        """Stop at once. Requests that have not reached the API server are lost."""
        self._is_alive = False
        self._cluster.api.watchers.remove(self._watch)
        if self._envoy:
            self._envoy.disconnect()
        self.task.cancel()

    def end_watch(self, kind, namespace):
        """Act as an informer whose list is denied."""
        informer = _Informer(WATCHED[kind], namespace)
        self.cache.state(informer, "live", "")
        self.cache.state(informer, "isolated" if namespace else "forbidden", "")
        for ref in self.cache.known(informer.resource, namespace) if namespace else ():
            self.cache.remove(ref, "")

    def list_again(self, kind, namespace):
        """Act as an informer whose list succeeds again."""
        informer, api = _Informer(WATCHED[kind], namespace), self._cluster.api
        for obj in api.list_kind(kind):
            self.cache.put(_scan(obj))
        for ref in self.cache.known(informer.resource, namespace):
            if ref not in api.objects:
                self.cache.remove(ref, "")
        self.cache.state(informer, "live", "")

    def _is_denied(self, ref):
        return any((ref.group_kind, home) in self._cluster.denied for home in ("", ref.namespace))

    def _watch(self, ref, obj, is_deleted):
        """Each kind has its own watch, so events keep their order only within a kind."""
        if self._is_denied(ref):
            return
        events = self._in_transit[ref.group_kind]
        events.append((ref, obj, is_deleted))
        self._cluster.loop.call_later(self._cluster.timing.draw_watch(), self._deliver, events)

    def _deliver(self, events):
        ref, obj, is_deleted = events.popleft()
        self._synced[ref.group_kind] = max(self._synced[ref.group_kind], int(version_of(obj)))
        if self._is_alive and is_deleted:
            self.cache.remove(ref, version_of(obj))
        elif self._is_alive:
            self.cache.put(_scan(obj))

    async def _process(self, ref):
        stored = self.cache.store.get_serialized(ref)
        self.retrying.discard(ref)
        await super()._process(ref)
        if stored is not None and self._is_alive:
            self._cluster.record_reconcile(ref, int(stored.version))

    def _schedule_retry(self, ref, *args, **options):
        self.retrying.add(ref)
        return super()._schedule_retry(ref, *args, **options)

    def _run_reconciler(self, ref, obj, reconcile):
        if ref in self._cluster.crashing and reconcile is not pipeline.reconcile_after_crash:
            raise InjectedBugError(ref)
        return super()._run_reconciler(ref, obj, reconcile)

    def _handle_bug(self, ref, bug, delay):
        if isinstance(bug, InjectedBugError):
            self.retrying.discard(ref)  # its retries change nothing, so they must not be awaited
        else:
            asyncio.get_running_loop().call_exception_handler({"exception": bug})


class InjectedBugError(Exception):
    """Raised in place of the reconciler of an object in `Cluster.crashing`."""


def _scan(obj):
    return codec.decode_item(orjson.dumps(obj), ObjectScanner(obj["apiVersion"], obj["kind"]))
