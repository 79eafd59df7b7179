"""Traffic that takes several pods, the autoscalers that measure it, and two invariants.

- Pods come before traffic: a new version gets no larger share than its ready pods can carry.
- A rollback has somewhere to go: while there is room, the stable version keeps its size. Once the
  traffic has moved, the version that serves keeps the pods that it needs.

An autoscaler here sees only the average of the last minute, so it is late in both directions.
"""

import math
from collections import defaultdict, deque

from ingressctl.api.kinds import KNATIVE_INGRESS
from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION
from ingressctl.extensions.serving.resources import POD_AUTOSCALER
from tests.simulator.invariants import ViolationError

TICK_SECONDS, WINDOW_TICKS = 2, 29
GRACE_TICKS = 6
"""How long the routes may take to follow a pod that was lost."""


class Load:
    """Sends a team's service the load of `pods` pods."""

    def __init__(self, team, pods):
        self.pods, self.has_room, self.is_checked = pods, True, False
        self._team, self._cluster = team, team.cluster
        self._seen = defaultdict(lambda: deque([0] * WINDOW_TICKS, WINDOW_TICKS))
        self._grace, self._read_at, self._shares = 0, None, {}
        self._tick()

    def count_ready(self, version):
        return sum(pods.is_ready for pods in self._cluster.pods.list_all(version))

    def wait_until_scaled(self):
        """Let the service reach its size, and then check the invariants."""
        team = self._team
        self._cluster.run(TICK_SECONDS * WINDOW_TICKS + 4)
        team.run_until(lambda: self.count_ready(team.serving) >= self.pods, "it does not scale")
        self.is_checked = True

    def limit_room(self, kind, spare):
        self.has_room = False
        self._cluster.pods.limit(**{kind: self.pods + spare})

    def excuse(self):
        """Allow for a fault that no controller can foresee."""
        self._grace = GRACE_TICKS

    def list_leftovers(self):
        """Return the objects that still have a scale from a rollout.

        Knative copies annotations to the other children once, and reads no scale from them.
        """
        return [
            ref_of(obj)
            for kind in (KNATIVE_REVISION, POD_AUTOSCALER.identity)
            for obj in self._cluster.api.list_kind(kind)
            if revision_overrides.MIN_SCALE in revision_overrides.read_originals(obj)
            or (not self._team.plan and revision_overrides.build_restore_patch(obj))
        ]

    def _tick(self):
        cluster = self._cluster
        if self._read_at != cluster.changed_at:
            self._read_at, self._shares = cluster.changed_at, self._team.shares
        shares, objects = self._shares, tuple(cluster.api.objects.items())
        ingresses = [obj for ref, obj in objects if ref.group_kind == KNATIVE_INGRESS]
        for ref, obj in objects:
            if ref.group_kind == DEPLOYMENT:
                revision = labels_of(obj).get(keys.REVISION)
                is_routed = not revision or any(revision in str(item["spec"]) for item in ingresses)
                self._measure(
                    obj, shares[cluster.pods.get_revision_program(obj).version] * is_routed
                )
        self._grace = max(self._grace - 1, 0)
        if self.is_checked and not self._grace:
            self._check(shares)
        cluster.loop.call_later(TICK_SECONDS, self._tick)

    def _measure(self, deployment, share):
        ref, revision = ref_of(deployment), labels_of(deployment).get(keys.REVISION)
        self._seen[ref].append(share)
        count = math.ceil(self.pods * sum(self._seen[ref]) / WINDOW_TICKS / 100)
        if not revision:
            self._cluster.pods.set_demand(ref, count)
            return
        autoscaler = Ref(*POD_AUTOSCALER.identity, ref.namespace, revision)
        self._cluster.autoscaler.set_demand(autoscaler, count)

    def _check(self, shares):
        team, progress = self._team, self._team.progress
        ready = {version: self.count_ready(version) for version in team.models}
        for version in team.models:
            is_short = shares[version] > ready[version] * 100 / self.pods + 1
            is_refilling = version == team.serving and not self.has_room
            if is_short and not is_refilling and sum(ready.values()) >= self.pods:
                self._fail("pods before traffic", shares, ready)
        is_split = (
            progress and progress.is_open and not progress.is_accepted and shares[team.serving]
        )
        if self.has_room and is_split and ready[team.serving] < self.pods:
            self._fail("the stable version keeps its size", shares, ready)
        if self.has_room and sum(ready.values()) < self.pods:
            self._fail("the service keeps its size", shares, ready)

    def _fail(self, invariant, shares, ready):
        problem = f"shares {dict(shares)}, ready pods {ready} of {self.pods}"
        raise ViolationError(invariant, f"{problem}: {self._team.progress}")
