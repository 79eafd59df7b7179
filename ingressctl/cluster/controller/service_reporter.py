"""Record the state of each service for the metrics, after its reconcile."""

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.refs import Raw, Ref, controller_ref, labels_of, owner_of
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.telemetry.service_metrics import ServiceCollector, ServiceSample
from ingressctl.core.kinds import HTTP_ROUTE, KNATIVE_SERVICE
from ingressctl.core.status import conditions, route_status
from ingressctl.core.status.stored_routes import OtherKinds
from ingressctl.plan.describe import canary_weights
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import kinds
from ingressctl.reconcile.writes.planner import WritePlan

_PART_LABELS = (f"{kinds.KSERVE}/inferenceservice", f"{kinds.KSERVE}/inferencegraph")
"""The labels of the Knative objects that are generated for a KServe object."""


class ServiceReporter(BackgroundTask):
    """Keeps a `ServiceCollector` current."""

    def __init__(self, collector: ServiceCollector, cache: ClusterCache) -> None:
        self._samples, self._cache = collector.samples, cache

    def after_write(
        self, obj: Raw, result: ReconcileResult, plan: WritePlan, *, is_active: bool
    ) -> None:
        """Record a service. A stopped one has no series, so that it raises no alert."""
        if not self._is_service(obj, result):
            return
        current = {**obj, "status": plan.status} if plan.status else obj
        status = route_status.decode(current).get("status") or {}
        if conditions.get_status(status, "Stopped") == "True":
            self.forget(result.ref)
            return
        required = filter(None, ("Ready", result.outcome.ready_condition))
        is_ready = all(conditions.get_status(status, kind) == "True" for kind in required)
        routes = (*result.outcome.routes, *result.served.proxied)
        weights = canary_weights.list_weights(obj, status, routes, self._cache.store)
        lacks_endpoints = not is_ready and self._lacks_endpoints(obj)
        self._samples[result.ref] = ServiceSample(is_ready, weights, lacks_endpoints)

    def forget(self, ref: Ref, /) -> None:
        """Stop exporting a service."""
        self._samples.pop(ref, None)

    def _lacks_endpoints(self, obj: Raw) -> bool:
        """Return whether Envoy Gateway reports that it answers one of the routes with 503."""
        routes = self._cache.store.owned(owner_of(obj), but=OtherKinds({HTTP_ROUTE}))
        return any(
            conditions.get_status(parent, "BackendsAvailable") == "False"
            for route in routes
            for parent in list_items(route.get("status"), "parents")
        )

    def _is_service(self, obj: Raw, result: ReconcileResult) -> bool:
        """Return whether the object serves requests, and is no part of another that is exported."""
        ref = result.ref
        if not (result.policy.serves_routes or ref.group_kind == KNATIVE_SERVICE):
            return False
        if ref.group == kinds.KSERVE:
            return True
        if any(label in labels_of(obj) for label in _PART_LABELS):
            return False
        is_generated = self._cache.settings.replaces_serving and controller_ref(obj) is not None
        return ref.group_kind == KNATIVE_SERVICE or not is_generated
