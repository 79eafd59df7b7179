"""A service's load, the autoscalers that measure it, and a sample of what its clients get."""

import math
from collections import Counter, defaultdict
from typing import NamedTuple

from ingressctl.api.knative import revision_overrides
from ingressctl.api.refs import ref_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.status import conditions
from tests.simulator.load import count_window_ticks, find_autoscaler

TICK_SECONDS = 4
WINDOW_TICKS = 15
SLOW, SLOW_FACTOR = "-slow", 2
"""A version with this in its name takes that many times the pods for the same requests."""


class Sample(NamedTuple):
    """One moment. The pods are those of the Deployments that get traffic, unless noted."""

    load: int
    lack: float
    """The part of the load that finds no ready pod, in pods of the first version."""
    ready: int
    largest: int
    """The size that the largest of those Deployments asks for."""
    created: int
    """The pods of all versions, apart from those that terminate."""
    terminating: int
    running: int
    room: float
    """The pods of all versions that have a node, and how many the quota and the nodes allow."""
    is_slow: bool
    is_ready: bool
    is_quota_full: bool
    is_room_full: bool
    """Whether one of them lacks room, while a Deployment without traffic has a pod."""
    is_short_of_room: bool
    """Whether any pod lacks room."""
    is_any_starting: bool
    """Whether any pod is not ready, with or without room."""
    has_new_pod: bool
    """Whether a pod of the manifest's newest model is ready."""
    shares: tuple


class Traffic:
    """Sends the load of `pods` pods, and takes a sample at each tick."""

    def __init__(self, team, pods, metric):
        self.pods, self.samples, self.on_sample = pods, [], lambda: None
        self._team, self._cluster, self._metric = team, team.cluster, metric
        self._seen = defaultdict(list)
        self._stale = set()
        """The revisions whose autoscaler has had no pod to measure since they were parked."""
        self._state, self._changed_at = None, 0
        self._tick()

    def _tick(self):
        cluster = self._cluster
        state = (cluster.changed_at, self.pods, cluster.pods.room)
        if state != self._state:
            self._state, self._changed_at = state, cluster.loop.time()
            self._read()
        if cluster.loop.time() - self._changed_at <= TICK_SECONDS * (WINDOW_TICKS + 1):
            for ref in self._costs:
                self._measure(ref)
        self.samples.append(self._sample)
        self.on_sample()
        cluster.loop.call_later(TICK_SECONDS, self._tick)

    def _read(self):
        cluster, pods, team = self._cluster, self._cluster.pods, self._team
        deployments = {ref_of(obj): obj for obj in cluster.api.list_kind(DEPLOYMENT)}
        versions = {ref: pods.get_revision_program(obj).version for ref, obj in deployments.items()}
        self._ready = ready = Counter(item.deployment for item in pods.list_all() if item.is_ready)
        self._costs = {ref: SLOW_FACTOR if SLOW in versions[ref] else 1 for ref in versions}
        self._shares = shares = Counter()
        for answer in cluster.network.send(self._team.host):
            missed = [ref for ref in versions if versions[ref] == answer.missed]
            shares[answer.deployment or next(reversed(missed), None)] += answer.share
        serving = [ref for ref in shares if ref in deployments]
        lacks = (self.pods * shares[ref] - ready[ref] / self._costs.get(ref, 1) for ref in shares)
        every = pods.list_all()
        self._sample = Sample(
            self.pods,
            lack=sum(max(lack, 0) for lack in lacks),
            ready=sum(ready[ref] for ref in serving),
            largest=max(map(pods.count_replicas, serving), default=0),
            created=pods.count_created() - len(pods.terminating),
            terminating=len(pods.terminating),
            running=sum(not item.lacks for item in every),
            room=pods.room,
            is_slow=any(SLOW in versions[ref] for ref in serving),
            is_ready=conditions.get_status(self._team.stored["status"], "Ready") == "True",
            is_quota_full=pods.is_quota_full,
            is_room_full=any(item.lacks and item.deployment in serving for item in every)
            and any(not item.lacks and item.deployment not in serving for item in every),
            is_short_of_room=any(item.lacks for item in every),
            is_any_starting=not pods.are_all_ready,
            has_new_pod=any(item.is_ready for item in pods.list_all(team.canary or team.predictor)),
            shares=tuple(sorted((ref.name, round(100 * shares[ref])) for ref in serving)),
        )

    def _measure(self, ref):
        cluster = self._cluster
        share = self._shares[ref] if self._metric == "requests" else 1
        if self._metric == "memory" and not self._shares[ref]:
            share = 0  # an idle server frees its buffers
        # Like Knative's, a window that was shortened has forgotten the older samples for good.
        ticks = min(count_window_ticks(cluster, ref, TICK_SECONDS), WINDOW_TICKS)
        seen = self._seen[ref] = [*self._seen[ref], self.pods * share * self._costs[ref]][-ticks:]
        count = math.ceil(round(sum(seen) / ticks, 6))
        autoscaler = find_autoscaler(cluster, ref)
        if not autoscaler:
            if ref in cluster.api.objects and not ref.name.endswith("-deployment"):
                cluster.pods.set_demand(ref, count)
            return
        if revision_overrides.is_parked(autoscaler):
            self._stale.add(ref)
        elif self._ready[ref] or self._shares[ref]:
            self._stale.discard(ref)
        if ref not in self._stale:
            cluster.autoscaler.set_demand(ref_of(autoscaler), count)
