"""Determine whether a canary's Deployment is up to date, healthy and routed."""

from collections.abc import Iterable, Sequence

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import pod_texts
from ingressctl.api.kserve.rollout_plans import Plan
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, labels_of
from ingressctl.core import naming
from ingressctl.core.kinds import DEPLOYMENT, POD
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import runtime_status, workload_status
from ingressctl.sources.kserve.inferenceservice.workloads import component_objects
from ingressctl.sources.kserve.inferenceservice.workloads.builders import deployments
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.pods import pod_health
from ingressctl.sources.kserve.pods.pod_health import TEMPLATE_LABEL, Health
from ingressctl.sources.kserve.rollouts import pod_pools, target, workload_state


def observe(scope: ServiceScope, plan: Plan, progress: Progress, outcome: Outcome) -> RolloutState:
    """Return the state of the rollout after a reconcile."""
    service = scope.service
    canary = next(item for item in service.canaries if item.predictor.name == progress.canary)
    name, stable = service.canary_name(canary), service.object_name("predictor")
    status = workload_state.get_current_status(
        scope, scope.build_ref(DEPLOYMENT, name), outcome.children
    )
    is_written = progress.has_started(name) or _has_kserve_written(scope, name)
    has_old_pods = workload_progress.count_old_pods({"status": status}) > 0
    is_updated = is_written and bool(status) and not has_old_pods
    is_ready = workload_status.is_canary_ready(scope, canary)
    has_started = (is_ready and is_updated) or progress.has_started(name)
    pods = _select_newest(_list_pods(scope, name), has_old_pods) if is_written and status else None
    health, weights = pod_health.observe(pods or ()), _list_weights(scope, outcome, name)
    health = pod_health.add_stall(health, pods or (), scope.reader, scope.now)
    crashes = pod_health.count_crashes(health, progress.pod_crashes, scope.reader, scope.now)
    # A promoted model keeps the canary's pods and weight until the predictor has loaded it.
    may_serve = has_started or bool(health.ready) or (pods is None and bool(status))

    wait: Wait | None
    if not is_written:
        wait = Wait(Reason.KSERVE, f"KServe to update Deployment {name}")
    elif not is_ready:
        subject = f"Deployment {name} to have an available pod"
        wait = _explain(scope, subject, status, health, has_started=has_started)
    elif not is_updated:
        subject = f"Deployment {name} to finish updating"
        wait = _explain(scope, subject, status, health, has_started=False)
    else:
        wait = _check_split(scope, outcome, is_split=progress.weight in weights)
    return RolloutState(
        plan,
        progress,
        target.build_names(scope.service, name, stable),
        is_updated,
        wait,
        has_started=has_started,
        pod_crashes=None if pods is None else crashes,
        interrupted_pods=health.interrupted,
        is_stable_down=not progress.is_accepted and _is_down(scope, stable),
        share=max(weights, default=0) if may_serve else 0,
        is_split_by_routes=True,
    )


def _list_pods(scope: ServiceScope, name: str) -> Sequence[Raw]:
    return scope.reader.list(POD, scope.service.namespace, {"app": f"isvc.{name}"})


def _select_newest(pods: Iterable[Raw], has_old_pods: bool) -> list[Raw] | None:
    """Return the pods of the current template, or None while the cache does not show which."""
    templates: dict[str, list[Raw]] = {}
    for pod in sorted(pods, key=lambda pod: get_text(pod, "metadata", "creationTimestamp")):
        if pod_health.is_active(pod):
            templates.setdefault(labels_of(pod).get(TEMPLATE_LABEL, ""), []).append(pod)
    if has_old_pods != (len(templates) > 1):
        return None
    return next(reversed(templates.values()), [])


def _explain(
    scope: ServiceScope, subject: str, status: Raw, health: Health, *, has_started: bool
) -> Wait:
    if health.is_crashed:
        return Wait(Reason.CRASHED, f"{subject} after a crash")
    shortage = pod_health.find_deployment_shortage(health, status)
    if has_started:
        return Wait(Reason.UNAVAILABLE, f"{subject}: {shortage}" if shortage else subject)
    if shortage and workload_progress.count_pods({"status": status}):  # an earlier model's pod
        return Wait(Reason.CAPACITY, f"{subject}: {shortage}")
    if shortage:
        return Wait(Reason.CAPACITY, f"{subject}: {pod_pools.explain_first_pod(scope, shortage)}")
    return Wait(Reason.STARTING, subject)


def _is_down(scope: ServiceScope, name: str) -> bool:
    deployment = scope.get_deployment(name)
    if (
        workload_progress.count_pods(deployment)
        or get_mapping(deployment, "spec").get("replicas") == 0
    ):
        return False
    is_crashed = pod_health.observe(_list_pods(scope, name)).is_crashed
    return is_crashed or not workload_progress.is_starting(deployment)


def _list_weights(scope: ServiceScope, outcome: Outcome, name: str) -> set[int]:
    """Return the weights that the routes give to a Service, where they split the traffic."""
    target = Service(scope.service.namespace, name)
    rules = (rule for route in outcome.routes for group in route.groups for rule in group.rules)
    splits = (split for rule in rules if len(rule.splits) > 1 for split in rule.splits)
    weights = {split.weight or 0 for split in splits if split.target == target}
    return weights if weights and _has_weights(scope, outcome) else set()


def _has_weights(scope: ServiceScope, outcome: Outcome) -> bool:
    return "weights" in scope.reader.providers[outcome.provider].capabilities


def _check_split(scope: ServiceScope, outcome: Outcome, *, is_split: bool) -> Wait | None:
    if outcome.routes and not _has_weights(scope, outcome):
        subject = f"a provider that supports weights, which {outcome.provider} does not"
        return Wait(Reason.CONFIGURATION, subject)
    bypass = split_bypass.find_total_bypass(scope.service, scope.reader)
    if is_split and bypass is None and "routes" in scope.reader.settings.write:
        return None
    advice = f": {bypass.remedy}" if bypass else ""
    return Wait(Reason.GATEWAY, f"a route that splits traffic to the canary{advice}")


def _has_kserve_written(scope: ServiceScope, name: str) -> bool:
    """Return whether the canary has the model of the spec, so that no earlier one passes for it."""
    if not scope.is_following_kserve:
        return True
    service = scope.service
    canary, raw = next(
        (canary, entry["predictor"])
        for canary, entry in zip(service.canaries, service.raw["spec"]["canary"], strict=True)
        if service.canary_name(canary) == name
    )
    trial, result = replace(scope, draft=StatusDraft.of(service, scope.reader)), ComponentsResult()
    try:
        stable = runtime_status.select_and_record(trial, result)
        work = component_objects.add_canary(trial, result, canary, raw, stable)
    except ComponentError, naming.InvalidNameError:
        return False
    rollout = deployments.build_rollout_fields(work, config=scope.config)
    desired = deployments.build_deployment(work, rollout, replicas=None)
    stored = get_mapping(scope.get_deployment(name), "spec", "template")
    return not pod_texts.is_missing_any(raw, desired=desired["spec"]["template"], stored=stored)
