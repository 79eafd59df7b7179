"""A whole simulated cluster, whose every delay follows from one seed."""

import asyncio
import contextlib
import gc
import random

from ingressctl.api.refs import kind_of, ref_of
from ingressctl.cluster.controller.manager import GC_THRESHOLDS
from ingressctl.core.kinds import ISTIO_GATEWAY
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.reconcile.guard import gateway_hosts
from tests.simulator import comparisons, controller
from tests.simulator.api import Api
from tests.simulator.clock import VirtualLoop
from tests.simulator.gateways import Envoy, ObjectGateway
from tests.simulator.installations import SETTLE_SECONDS
from tests.simulator.network import Network
from tests.simulator.pods import Pods

QUIET_SECONDS = SETTLE_SECONDS + 3
"""Longer than every wait between two writes of one change, apart from those for pods."""
MAX_SETTLE_SECONDS = 1800


class Timing(random.Random):
    """Draws the delays of the models, in seconds."""

    def draw_request(self):
        return self.uniform(0.001, 0.005)

    def draw_watch(self):
        return self.uniform(0.001, 0.02 if self.random() < 0.95 else 0.5)

    def draw_xds(self):
        return self.uniform(0.001, 0.02)

    def draw_load(self):
        """A gateway without a status must load within the settle time."""
        return self.uniform(0.1, 0.5 if self.random() < 0.7 else SETTLE_SECONDS - 1)

    def draw_start(self):
        return self.uniform(0.5, 3)

    def draw_drain(self):
        return self.uniform(0.1, 1)

    def choose(self, answers):
        return self.choices(answers, [answer.share for answer in answers])[0]


class Cluster:
    """The real controller between the models. Time passes only in `run` and `settle`."""

    def __init__(self, installation, seed=0, objects=None):
        self.installation, self.timing = installation, Timing(seed)
        self.loop = VirtualLoop()
        self.api = Api(self.loop)
        self.pods, self.gateway, self.envoy = Pods(self), ObjectGateway(self), Envoy(self)
        self.added_gateway = installation.added and ObjectGateway(self, installation.added)
        self.network = Network(self)
        self.process = self.autoscaler = None
        self.events = []
        self.on_event = lambda *_: None
        self.crashing = set()
        """The objects whose reconciler raises an exception."""
        self.denied = set()
        """The kinds that the controller may not list, each with a tenant's namespace or ""."""
        self.reconciled = {}
        """The resourceVersion from which each object's last finished reconcile started."""
        self.reconciles = 0
        self.reached = set()
        """The temporary states that a step has waited for and found."""
        self.on_change = lambda: None
        """Called after each change to what a request would meet."""
        self.changed_at = 0.0
        self.compared = []
        """The version that answered each request of a comparison."""
        self._seed, self._error = seed, None
        self._stack = contextlib.ExitStack()
        self.api.watchers.append(self._watch)
        self.loop.set_exception_handler(self._handle_error)
        if objects is None:
            objects = (*installation.build_objects(), *installation.build_domain_config())
        self.apply(*objects)

    def __enter__(self):
        self._stack.callback(random.setstate, random.getstate())
        random.seed(self._seed)  # for the jitter of retries
        self._stack.callback(gc.set_threshold, *gc.get_threshold())
        gc.set_threshold(*GC_THRESHOLDS)
        self._stack.enter_context(self.loop.replace_clocks())
        self._stack.enter_context(controller.replace_io(self))
        self._stack.enter_context(comparisons.replace_sender(self))
        self.start()
        return self

    def __exit__(self, *_):
        with self._stack, contextlib.closing(self.loop):
            self.on_change = lambda: None
            self.crash()
            while tasks := asyncio.all_tasks(self.loop):
                for task in tasks:
                    task.cancel()
                self.loop.run_until_complete(asyncio.wait(tasks))

    @property
    def snapshot(self):
        return Snapshot(dict(self.api.objects))

    @property
    def is_caught_up(self):
        """Whether the controller has acted on every change, which takes it milliseconds."""
        return bool(self.process and self.process.is_idle) and not self.envoy.is_behind

    @property
    def is_quiet(self):
        """Whether no change is on its way. Pods may still be starting."""
        is_recent = self.loop.time() - self.changed_at < QUIET_SECONDS
        is_waiting = self.gateway.pending or not self.process or self.process.retrying
        is_loading = self.added_gateway and self.added_gateway.pending
        return self.is_caught_up and not (is_recent or is_waiting or is_loading)

    def get(self, obj):
        """Return the stored version of a manifest, or None."""
        return self.api.objects.get(ref_of(obj))

    def apply(self, *manifests):
        for manifest in manifests:
            self.api.put(self._keep_hosts(manifest))

    def _keep_hosts(self, manifest):
        """The webhook sees each Istio Gateway, as if the chart had created it."""
        old = self.api.objects.get(ref_of(manifest))
        if not (old and kind_of(old) == ISTIO_GATEWAY and self.process):
            return manifest
        reader = Reader(self.snapshot, self.installation.settings, providers={})
        return gateway_hosts.keep(manifest, old, reader)

    def start(self):
        """Start a controller, unless one is running."""
        self.process = self.process or controller.Process(self)

    def crash(self):
        if self.process:
            self.process.kill()
        self.process = None

    def deny_list(self, kind, namespace=""):
        """Deny a list everywhere, which leaves the cache stale, or evict a tenant's objects."""
        self.denied.add((kind, namespace))
        if self.process:
            self.loop.call_soon(self.process.end_watch, kind, namespace)

    def allow_lists(self):
        denied, self.denied = sorted(self.denied), set()
        for kind, namespace in denied if self.process else ():
            self.loop.call_soon(self.process.list_again, kind, namespace)

    def run(self, seconds):
        """Let time pass. Raises the first exception of a callback, a task or a reconciler."""
        timer = self.loop.call_later(seconds, self.loop.stop)
        self.loop.run_forever()
        timer.cancel()
        if self._error:
            raise self._error
        if self.process and self.process.task.done():
            self.process.task.result()

    def settle(self):
        """Run until the cluster is quiet and every pod that can start is ready."""
        deadline = self.loop.time() + MAX_SETTLE_SECONDS
        self.run(1)
        while self.pods.starting or not self.is_quiet:
            assert self.loop.time() < deadline, f"it does not settle: {self.api.writes[-5:]}"
            self.run(max(1, self.changed_at + QUIET_SECONDS - self.loop.time()))

    def record_change(self):
        self.changed_at = self.loop.time()
        self.on_change()

    def record_reconcile(self, ref, version):
        self.reconciled[ref] = version
        self.reconciles += 1

    def _watch(self, ref, obj, is_deleted):
        self.changed_at = self.loop.time()

    def _handle_error(self, loop, context):
        self._error = self._error or context.get("exception") or RuntimeError(context["message"])
        loop.stop()
