"""The invariants beside KServe: the usual ones, apart from what KServe's own writes break."""

from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.status import conditions, route_status
from tests.simulator.invariants import Invariants
from tests.simulator.manifests import GRAPH


class KServeInvariants(Invariants):
    def __init__(self, cluster, desired):
        self._deleted = set()
        """The backends that KServe has deleted since all pods were last ready."""
        self._is_disturbed = False
        """Whether an edit has overlapped with another one, or with a fault, since then."""
        super().__init__(cluster, desired)

    def begin_edit(self, desired):
        is_graph_edited = desired.graph_timeout != self._desired.graph_timeout
        self._is_disturbed |= is_graph_edited or not self._is_idle()
        super().begin_edit(desired)
        # KServe's conditions follow Knative's, which are Unknown while the weights change.
        self._must_stay_ready &= desired.mode == "Standard"

    def excuse_readiness(self):
        super().excuse_readiness()
        self._is_disturbed = True

    def tick(self):
        if self._is_idle():
            self._deleted, self._is_disturbed = set(), False
        super().tick()

    def is_ready(self, ref, is_current=True):
        """Combine both controllers' status. KServe's generation is that of a workload."""
        obj = route_status.decode(self._cluster.api.objects.get(ref) or {})
        if is_current and not self._cluster.is_caught_up:
            return False
        return conditions.get_status(obj.get("status") or {}, "Ready") == "True"

    def find_failure(self, call):
        for answer in self.list_unrefused(call):
            if answer.status != 200 and not self._is_caused_by_kserve(call, answer):
                return f"{call} gets {answer.status}: {answer.text}"
        return ""

    def _is_caused_by_kserve(self, call, answer):
        if any(f"/{name} " in answer.text for name in self._deleted):
            return True  # it deletes a backend without waiting for the gateways or for its callers
        if call.headers and self._desired.mode == "Knative" and answer.status == 404:
            return self._is_route_under_way()  # nor does it wait before it drops a tag
        if self._is_idle() or not answer.caller:
            return False
        # It gives callers a new address before that has pods. A router gets it only if something
        # makes KServe reconcile the graph, which ingressctl does not do that early.
        return self._is_disturbed or not self._is_router(answer.caller)

    def _is_router(self, deployment):
        return deployment.name == GRAPH.name or deployment.name.startswith(f"{GRAPH.name}-0")

    def _is_route_under_way(self):
        cluster = self._cluster
        if self._is_disturbed:
            return not cluster.is_quiet
        return bool(cluster.gateway.pending) or not cluster.is_caught_up

    def _watch(self, ref, obj, is_deleted):
        if is_deleted and ref.group_kind in (DEPLOYMENT, SERVICE):
            self._deleted.add(ref.name)
        super()._watch(ref, obj, is_deleted)

    def _list_published(self, ref):
        """Only ingressctl's URLs count. KServe publishes its own without regard to the routes."""
        calls, obj = super()._list_published(ref), self._cluster.api.objects[ref]
        if not route_status.is_published(obj):
            return calls
        published = obj["status"]["annotations"][route_status.STATUS_ANNOTATION]
        return [call for call in calls if f"//{call.host}" in published]

    def _check_shares(self):
        if self._desired.mode == "Standard":  # in Knative mode, KServe writes the split
            super()._check_shares()

    def _check_withdrawn(self):
        if self._desired.mode == "Standard":
            super()._check_withdrawn()

    def _get_canary_limit(self, version):
        """KServe replaces a canary's pods at once, so they may get its previous weight."""
        limit, previous = super()._get_canary_limit(version), {}
        for desired in self._recent:
            canary = desired.canary
            if canary and canary.version == version:
                limit = max(limit, previous.get(canary.name, 0))
            if canary:
                previous[canary.name] = max(previous.get(canary.name, 0), desired.max_percent)
            previous[desired.stable.name] = 100
        return limit

    def _check_aborted(self):
        if self._desired.mode == "Standard":
            super()._check_aborted()

    def _check_health(self):
        """KServe writes the conditions."""

    def _check_capacity(self):
        """KServe sizes the Deployments."""
