"""Determine whether a rollout's canary is up to date, ready and routed."""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.api.knative.names import build_revision_name
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Child, Outcome
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import workload_status
from ingressctl.sources.kserve.inferenceservice.workloads import split_bypass


def observe(scope: ServiceScope, plan: Plan, progress: Progress, outcome: Outcome) -> RolloutState:
    """Return the state of the rollout after a reconcile."""
    observe_mode = _observe_deployment if scope.is_standard else _observe_revision
    return observe_mode(scope, plan, progress, outcome)


def is_rolled_out(scope: ServiceScope, component: str, children: Iterable[Child]) -> bool:
    """Return whether a Knative component's desired template is its rolled-out revision."""
    status = _get_knative_status(scope, component, children)
    rolled_out = scope.get_component_status(component).get("latestRolledoutRevision")
    return (
        status.get("latestCreatedRevisionName", "") == rolled_out
        and conditions.get_status(status, "ConfigurationsReady") != "Unknown"
    )


def _observe_deployment(
    scope: ServiceScope, plan: Plan, progress: Progress, outcome: Outcome
) -> RolloutState:
    service = scope.service
    canary = next(item for item in service.canaries if item.predictor.name == progress.canary)
    name = service.canary_name(canary)
    ref = Ref(*DEPLOYMENT, service.namespace, name)
    status = _get_current_status(scope, ref, outcome.children)
    has_old_pods = (status.get("replicas") or 0) > (status.get("updatedReplicas") or 0)
    is_updated = bool(status) and not has_old_pods
    if not workload_status.is_canary_ready(scope, canary):
        waiting_for = f"Deployment {name} to have an available pod"
    elif not is_updated:
        waiting_for = f"Deployment {name} to finish updating"
    else:
        waiting_for = _check_split(scope, outcome, name, progress.weight)
    names = build_names(scope, name, service.object_name("predictor"))
    return RolloutState(plan, progress, names, is_updated, waiting_for)


def _check_split(scope: ServiceScope, outcome: Outcome, name: str, weight: int) -> str:
    target = Service(scope.service.namespace, name)
    rules = (rule for route in outcome.routes for group in route.groups for rule in group.rules)
    splits = (split for rule in rules if len(rule.splits) > 1 for split in rule.splits)
    is_split = any(split.target == target and split.weight == weight for split in splits)
    if not is_split or "routes" not in scope.reader.settings.write:
        bypass = next(split_bypass.find_bypasses(scope.service, scope.reader), None)
        advice = f": {bypass.remedy}" if bypass and not outcome.routes else ""
        return f"a route that splits traffic to the canary{advice}"
    if "weights" not in scope.reader.providers[outcome.provider].capabilities:
        return f"a provider that supports weights, which {outcome.provider} does not"
    return ""


def _observe_revision(
    scope: ServiceScope, plan: Plan, progress: Progress, outcome: Outcome
) -> RolloutState:
    status = _get_knative_status(scope, progress.canary, outcome.children)
    revision = status.get("latestCreatedRevisionName") or ""
    is_updated = (
        revision == status.get("latestReadyRevisionName")
        and conditions.get_status(status, "ConfigurationsReady") == "True"
    )
    targets = (item for item in status.get("traffic") or () if item.get("revisionName") == revision)
    routed = sum(item.get("percent") or 0 for item in targets)
    waiting_for = ""
    if not is_updated:
        waiting_for = "the latest revision to become ready"
    elif routed != progress.weight or conditions.get_status(status, "Ready") != "True":
        waiting_for = f"Knative to route {progress.weight}% to {revision}"
    component = scope.get_component_status(progress.canary)
    stable = component.get("latestRolledoutRevision")
    if stable == revision:  # at 100%, the canary already counts as rolled out
        stable = component.get("previousRolledoutRevision")
    names = build_names(scope, revision, stable or "")
    return RolloutState(plan, progress, names, is_updated, waiting_for)


def _get_knative_status(scope: ServiceScope, component: str, children: Iterable[Child]) -> Raw:
    ref = scope.build_ref(KNATIVE_SERVICE, scope.service.object_name(component))
    return _get_current_status(scope, ref, children)


def _get_current_status(scope: ServiceScope, ref: Ref, children: Iterable[Child]) -> Raw:
    """Return a workload's status, or {} unless it describes the desired template."""
    stored = scope.reader.get(ref)
    if stored is None:
        return {}
    if "workloads" in scope.reader.settings.write:
        desired = next((child.body for child in children if child.ref == ref), None)
        if desired is None or not workloads.has_desired_template(stored, desired):
            return {}
    status = stored.get("status") or {}
    if not status and scope.is_fresh and ref.group_kind == KNATIVE_SERVICE:
        return {"latestCreatedRevisionName": build_revision_name(ref.name)}  # a baseline of files
    generation = stored["metadata"].get("generation") or 0
    return status if (status.get("observedGeneration") or 0) >= generation else {}


def build_names(scope: ServiceScope, canary: str, stable: str) -> dict[str, str]:
    """Return the values of the placeholders in gate queries."""
    service = scope.service
    return {
        "namespace": service.namespace,
        "name": service.name,
        "canary": canary,
        "stable": stable,
    }
