"""Traffic that takes several pods, the autoscalers that measure it, and the invariants of sizing.

- Pods come before traffic: no version gets a larger share than its ready pods can carry, in a step
  or in a rollback. Only an abort may overload the stable version.
- The service keeps its size: the ready pods of all versions never fall below the load.
- The stable version keeps its size, unless an exchange is due or a pause has expired.
- What a rollout sets expires: no cap stays long, and nothing is left at the end.

An autoscaler here sees only the average of the last minute, so it is late in both directions.
"""

import math
from collections import defaultdict, deque

from ingressctl.api.kinds import KNATIVE_INGRESS
from ingressctl.api.knative import keys, revision_overrides
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.refs import Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION
from ingressctl.extensions.serving.resources import POD_AUTOSCALER
from tests.simulator.invariants import ViolationError

TICK_SECONDS, WINDOW_TICKS = 2, 29
GRACE_TICKS = 6
"""How long the routes may take to follow a pod that was lost."""
ROUTE_TICKS = 3
EXPIRY_SECONDS, MAX_CAP_SECONDS = 900, 180
NODE_SCAN_SECONDS, NODE_PENDING_SECONDS = 10, 30
"""The Cluster Autoscaler orders a GPU node only for a pod that has been Pending that long."""


def find_autoscaler(cluster, deployment):
    """Return the PodAutoscaler of a revision's Deployment, or {}."""
    name = deployment.name.removesuffix("-deployment")
    return cluster.api.objects.get(Ref(*POD_AUTOSCALER.identity, deployment.namespace, name), {})


def count_window_ticks(cluster, deployment, tick_seconds):
    window = Annotations(annotations_of(find_autoscaler(cluster, deployment))).get_seconds(
        "window", 58
    )
    return max(int(window // tick_seconds), 1)


def _has_minimum(obj):
    return revision_overrides.MIN_SCALE in revision_overrides.read_originals(obj)


def _has_at_most_one_pod(obj, rejected):
    """A rejected revision that a Route can still name keeps a lower minimum than the owner's."""
    return (
        ref_of(obj).name == rejected and int(annotations_of(obj)[revision_overrides.MIN_SCALE]) <= 1
    )


class Load:
    """Sends a team's service the load of `pods` pods."""

    def __init__(self, team, pods):
        self.pods, self.is_checked, self.is_aborted = pods, False, False
        self.may_shrink_at = math.inf
        """When an exchange is due."""
        self.keeps_a_pod = False
        """Whether the autoscalers want one pod more than the load, as an HPA's tolerance can."""
        self.most_pods, self._capped_since, self._has_lost_pod = 0, {}, False
        self._team, self._cluster = team, team.cluster
        self._seen = defaultdict(lambda: deque([0] * WINDOW_TICKS, WINDOW_TICKS))
        self._grace, self._lag, self._read_at, self._shares = 0, 0, None, {}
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
        """Call this just before the commit."""
        self.may_shrink_at = self._cluster.loop.time() + (0 if kind == "quota" else EXPIRY_SECONDS)
        self._cluster.pods.limit(**{kind: self.pods + spare})

    def set_max_surge(self, pods):
        self._team.plan["maxSurge"] = pods
        self.may_shrink_at = 0

    def change(self, pods):
        """Change the load, which no controller can foresee, and let the autoscalers follow."""
        self.is_checked, self.pods = False, pods
        self._cluster.run(4 * TICK_SECONDS * WINDOW_TICKS)

    def add_node_autoscaler(self, seconds):
        """Add a node for each pod that stays Pending, `seconds` after it was ordered."""
        cluster, seen, ordered = self._cluster, {}, set()

        def scan():
            for pods in cluster.pods.list_unschedulable():
                age = cluster.loop.time() - seen.setdefault(pods, cluster.loop.time())
                if age >= NODE_PENDING_SECONDS and pods not in ordered:
                    ordered.add(pods)
                    cluster.loop.call_later(seconds, cluster.pods.add_nodes, 1)
            cluster.loop.call_later(NODE_SCAN_SECONDS, scan)

        scan()
        return ordered

    def excuse(self):
        """Allow for a fault that no controller can foresee."""
        self._grace, self._has_lost_pod = GRACE_TICKS, True

    def list_leftovers(self):
        """Return the objects that still have a scale from a rollout.

        Knative copies annotations to the other children once, and reads no scale from them.
        """
        progress = self._team.progress
        is_over = not self._team.plan or (progress and progress.is_complete)
        is_rejected = self._team.mode == "Knative" and progress and progress.stage == "RolledBack"
        status = self._team.stored["status"]["components"]["predictor"]
        rejected = status["latestCreatedRevision"] if is_rejected else ""
        return [
            ref_of(obj)
            for obj in self._list_scaled()
            if (_has_minimum(obj) and not (rejected and _has_at_most_one_pod(obj, rejected)))
            or (is_over and revision_overrides.build_restore_patch(obj))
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
        since = self._team.progress and self._team.progress.serving_since
        if since and (cluster.api.now() - since).total_seconds() >= EXPIRY_SECONDS:
            self.may_shrink_at = 0
        if self.is_checked and not self._grace:
            self._check(shares)
            self._check_caps()
        cluster.loop.call_later(TICK_SECONDS, self._tick)

    def _measure(self, deployment, share):
        ref, revision = ref_of(deployment), labels_of(deployment).get(keys.REVISION)
        self._seen[ref].append(share)
        seen = list(self._seen[ref])[-count_window_ticks(self._cluster, ref, TICK_SECONDS) :]
        count = math.ceil(self.pods * sum(seen) / len(seen) / 100)
        if self.keeps_a_pod and count:
            count = min(count + 1, self.pods)
        if not revision:
            self._cluster.pods.set_demand(ref, count)
            return
        autoscaler = Ref(*POD_AUTOSCALER.identity, ref.namespace, revision)
        self._cluster.autoscaler.set_demand(autoscaler, count)

    def _check(self, shares):
        team, progress = self._team, self._team.progress
        ready = {version: self.count_ready(version) for version in team.models}
        total = sum(ready.values())
        self.most_pods = max(self.most_pods, len(self._cluster.pods.list_all()))
        # While pods are missing, both versions share that lack, and a route follows a pod late.
        self._lag = ROUTE_TICKS if total < self.pods else max(self._lag - 1, 0)
        for version in team.models:
            is_short = shares[version] > ready[version] * 100 / self.pods + 1
            if is_short and not self._lag and not (self.is_aborted and version == team.serving):
                self._fail("pods before traffic", shares, ready)
        if total < self.pods and not self.is_aborted and not self._is_replacing_a_pod():
            self._fail("the service keeps its size", shares, ready)
        may_shrink = self._cluster.loop.time() >= self.may_shrink_at
        is_split = progress and progress.is_open and not progress.is_accepted
        if is_split and shares[team.serving] and ready[team.serving] < self.pods and not may_shrink:
            self._fail("the stable version keeps its size", shares, ready)

    def _is_replacing_a_pod(self):
        return self._has_lost_pod and self._cluster.pods.starting

    def _check_caps(self):
        now, since = self._cluster.loop.time(), self._capped_since
        caps = (
            (ref_of(obj), annotations_of(obj)[revision_overrides.MAX_SCALE])
            for obj in self._list_scaled()
            if revision_overrides.MAX_SCALE in revision_overrides.read_originals(obj)
        )
        self._capped_since = {cap: since.get(cap, now) for cap in caps}
        if now - min(self._capped_since.values(), default=now) > MAX_CAP_SECONDS:
            raise ViolationError("a cap expires", f"{since}: {self._team.progress}")

    def _list_scaled(self):
        kinds = (KNATIVE_REVISION, POD_AUTOSCALER.identity)
        return [obj for kind in kinds for obj in self._cluster.api.list_kind(kind)]

    def _fail(self, invariant, shares, ready):
        problem = f"shares {dict(shares)}, ready pods {ready} of {self.pods}"
        raise ViolationError(invariant, f"{problem}: {self._team.progress}")
