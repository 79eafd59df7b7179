"""Keep Standard-mode routes from getting ahead of the workloads that KServe writes.

Beside KServe, both controllers react to an edit at once. The spec may therefore name a Deployment
that does not exist yet, or a model that its pods do not run yet.
"""

from collections.abc import Iterable
from datetime import datetime

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve.inferenceservices import Canary
from ingressctl.api.switches import Switch
from ingressctl.core import waits
from ingressctl.core.calls import backends
from ingressctl.core.drift import managed_fields, workloads
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.status import stored_routes, workload_progress
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads.builders import deployments
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import canary_updates


def is_enabled(scope: ServiceScope) -> bool:
    """Return whether the routes wait for KServe. A preview predicts the end of that wait."""
    is_graceful = scope.reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    return scope.is_standard and scope.is_following_kserve and is_graceful


def find_former_predictor(scope: ServiceScope) -> str:
    """Return the Service that stays in the routes while a renamed predictor starts, or ""."""
    if readiness.is_ready("predictor", scope.draft.conditions):
        return ""
    current, routed = scope.service.object_name("predictor"), find_routed_predictor(scope)
    if routed in ("", current):
        return ""
    if _has_pods(scope, current) and not _has_pods(scope, routed):
        return ""  # too few pods are better than those that KServe has deleted
    return routed


def find_routed_predictor(scope: ServiceScope) -> str:
    """Return the stable backend of the stored routes, which is the first one of a split."""
    stored = stored_routes.iter_backends(scope.service.raw, scope.reader)
    found = ((item, backends.identify_own(scope.service.raw, item.service.name)) for item in stored)
    predictors = [backend for backend, identity in found if identity and identity.is_predictor]
    weighted = [backend for backend in predictors if backend.weight is not None]
    return next((backend.service.name for backend in weighted or predictors), "")


def _has_pods(scope: ServiceScope, name: str) -> bool:
    return workload_progress.count_pods(scope.get_deployment(name)) > 0


def limit_weights(scope: ServiceScope, built: Iterable[Workload], now: datetime) -> None:
    """Keep each canary's weight from rising until all its pods run the model of the spec."""
    by_name = {work.name: work for work in built}
    limits: dict[str, int] = {}
    for canary in scope.service.canaries:
        current = canary_updates.get_current_weight(scope, canary)
        if current >= canary.trafficPercent:
            continue
        work = by_name.get(scope.service.canary_name(canary))
        if work is None or _may_run_old_model(scope, canary, work, now):
            limits[str(canary.predictor.name)] = current
    scope.draft.weight_limits = limits


def _may_run_old_model(scope: ServiceScope, canary: Canary, work: Workload, now: datetime) -> bool:
    stored = scope.reader.get(work.build_ref(*DEPLOYMENT))
    if stored is None or not workload_progress.is_rolled_out(stored):
        return True
    rollout = deployments.build_rollout_fields(work, config=scope.config)
    desired = deployments.build_deployment(work, rollout, replicas=None)
    if workloads.has_desired_template(stored, desired):
        return False
    # Either KServe has not acted yet, or it renders the pod differently. It writes its status last,
    # so the template is final once that has the edit and the watch of Deployments has caught up.
    if _is_status_behind(scope, canary):
        return True
    changed = managed_fields.get_last_foreign_time(scope.service.raw)
    return waits.wait_for_settling(changed, scope.reader, now)


def _is_status_behind(scope: ServiceScope, canary: Canary) -> bool:
    """Return whether KServe's status lags behind a canary's weight in the stored spec.

    The stored spec counts, because KServe knows no rollout plans.
    """
    stored, name = scope.reader.get(scope.service.ref) or {}, canary.predictor.name
    statuses = list_items(stored.get("status"), "canaryStatuses")
    reported = {item.get("name"): item.get("trafficPercent") or 0 for item in statuses}
    for entry in list_items(stored.get("spec"), "canary"):
        if name in reported and entry["predictor"].get("name") == name:
            return bool(reported[name] != (entry.get("trafficPercent") or 0))
    return False
