"""Reconcile a PodAutoscaler of the KPA class, which scales with the request load."""

import math

from ingressctl.api.knative import keys
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.refs import Raw, annotations_of, labels_of, uid_of
from ingressctl.core.results.scaling import (
    SCALE_REASON,
    Decision,
    ScalingRequest,
    ScalingSpec,
    ScalingState,
)
from ingressctl.extensions.autoscaling import decider, decision
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common import labeler
from ingressctl.sources.knative.pod_autoscaler import pods, scale_to_zero
from ingressctl.sources.knative.pod_autoscaler.state import (
    ACTIVE,
    INITIALIZED,
    SKS_READY,
    AutoscalerReconciliation,
    Mode,
)

MIN_ACTIVATORS = 2
_NANOSECONDS = 10**9
_STARTING = "waiting for ready pods until the progress deadline"
_QUEUED = ("Queued", "Requests to the target are being buffered as resources are provisioned.")
_NO_TRAFFIC = ("NoTraffic", "The target is not receiving traffic.")
_TIMED_OUT = ("TimedOut", "The target could not be activated.")


def reconcile(state: AutoscalerReconciliation) -> None:
    """Apply the autoscaler's decision to the scale target and the ServerlessService."""
    sks = state.get_child(resources.SERVERLESS_SERVICE, state.name) or {}
    private_service = (sks.get("status") or {}).get("privateServiceName")
    if _is_restored_in_reserve(state):
        state.conditions.set(INITIALIZED, "True")
        state.conditions.set(ACTIVE, "False", *_NO_TRAFFIC)
    if not private_service:
        state.add_serverless_service("Proxy", count_activators(state.scaling, state.config, 0))
        state.conditions.set(SKS_READY, "Unknown", "NotReady", "No Private Service Name")
        report_scale(state, None, ready=0)
        return
    scraped = "" if state.scaling.target_burst_capacity == -1 else private_service
    _add_metric(state, scraped)
    result, ready_pods = _get_result(state), pods.list_ready(state)
    desired = scale(state, sks, result.decision)
    ready = len(ready_pods)
    if state.is_assumed_ready:
        ready = max(ready, state.get_replicas() if desired is None else desired.replicas)
    mode = _select_mode(state, sks, desired, result.needs_activator)
    state.add_serverless_service(mode, count_activators(state.scaling, state.config, ready))
    state.copy_services(sks)
    report_scale(state, desired, ready=ready)
    target = pods.resolve_scrape_target(state, scraped) if scraped and ready_pods else None
    state.request = ScalingRequest(
        state.scaling, state.get_replicas(), ready_pods, target, mode == "Proxy", desired
    )


def _is_restored_in_reserve(state: AutoscalerReconciliation) -> bool:
    """Return whether a revision was restored from a backup without a route or a pod.

    It has no pod that could become ready, so it would time out as if it had failed.
    """
    if state.conditions.is_true(INITIALIZED) or state.scaling.is_reachable or state.get_replicas():
        return False
    revision = state.get(resources.REVISION, state.name) or {}
    return _is_restored(state) and labeler.get_routing_state(revision) == labeler.RESERVE


def _needs_first_pod(state: AutoscalerReconciliation) -> bool:
    """Return whether a restored revision must start a pod to become ready.

    A restored Deployment has no replica whether its revision was idle or had failed. Only a pod can
    show which, and no request would start one, because the revision has no route.
    """
    is_starting = state.conditions.status(ACTIVE) == "Unknown" and state.scaling.is_reachable
    if not is_starting or state.conditions.is_true(INITIALIZED) or state.get_replicas():
        return False
    return state.scaling.initial_scale > 0 and _is_restored(state)


def _is_restored(state: AutoscalerReconciliation) -> bool:
    revision = state.get(resources.REVISION, state.name) or {}
    return labels_of(state.obj).get(keys.REVISION_UID) not in (None, uid_of(revision))


def wake_only(state: AutoscalerReconciliation) -> None:
    """Scale from zero to one for held requests, and otherwise keep the size.

    This is the only scaling while the settings are invalid.
    """
    replicas, recommended = state.get_replicas(), _get_result(state).decision
    if not replicas:
        state.request = ScalingRequest(state.scaling, replicas, is_proxied=True)
        if recommended and recommended.replicas and state.conditions.is_true(INITIALIZED):
            state.scale_to(1)


def scale(
    state: AutoscalerReconciliation, sks: Raw, recommended: Decision | None
) -> Decision | None:
    """Patch the replicas, and return the desired size, or None if it is unknown."""
    is_initialized = state.conditions.is_true(INITIALIZED)
    if recommended is not None:
        desired = decision.clamp(state.scaling, recommended, is_initialized=is_initialized)
    elif state.conditions.status(ACTIVE) == "Unknown":
        unknown = Decision(0, "no metrics yet")
        desired = decision.clamp(state.scaling, unknown, is_initialized=is_initialized)
        if desired.replicas < state.get_replicas():
            return None
    else:
        return None
    if desired.replicas == 0 and _needs_first_pod(state):
        desired = desired.override(1, "the restored revision needs a first pod", "initial-scale")
    if desired.replicas == 0:
        return scale_to_zero.advance(state, sks, desired)
    state.scale_to(desired.replicas)
    return desired


def report_scale(state: AutoscalerReconciliation, desired: Decision | None, *, ready: int) -> None:
    """Set the sizes, their reason, and the conditions that depend on them."""
    state.status["actualScale"] = ready
    if desired is None:
        state.status.setdefault("desiredScale", -1)
    else:
        state.status["desiredScale"] = desired.replicas
    threshold = state.ready_threshold
    if ready >= threshold and state.status.get("serviceName"):
        state.conditions.set(INITIALIZED, "True")
    _report_activity(state, desired, ready, threshold)
    _report_reason(state, desired)


def count_activators(spec: ScalingSpec, config: AutoscalerConfig, ready: int) -> int:
    """Return how many activators it takes to carry the revision's capacity and its burst."""
    if spec.target_burst_capacity == 0:
        return MIN_ACTIVATORS
    capacity = ready * spec.capacity + max(0, spec.target_burst_capacity)
    return max(MIN_ACTIVATORS, math.ceil(min(capacity / config.activator_capacity, 2**31 - 1)))


def _get_result(state: AutoscalerReconciliation) -> ScalingState:
    autoscaler = state.reader.snapshot.autoscaler
    return ScalingState() if autoscaler is None else autoscaler.get_state(state.obj)


def _add_metric(state: AutoscalerReconciliation, scrape_target: str) -> None:
    state.get_child(resources.METRIC, state.name)
    body = {
        "stableWindow": state.scaling.stable_window * _NANOSECONDS,
        "panicWindow": state.scaling.panic_window * _NANOSECONDS,
        "scrapeTarget": scrape_target,
    }
    labels, annotations = labels_of(state.obj), annotations_of(state.obj)
    state.add_child(resources.METRIC, state.name, labels, annotations, spec=body)


def _select_mode(
    state: AutoscalerReconciliation,
    sks: Raw,
    desired: Decision | None,
    needs_activator: bool | None,
) -> Mode:
    """Choose whether requests pass the activator (Proxy) or go straight to the pods (Serve).

    An active revision keeps its mode until the load is known, so a restart moves no traffic.
    """
    is_active = state.conditions.is_true(ACTIVE)
    if not (is_active if desired is None else desired.replicas):
        return "Proxy"
    if needs_activator is None and is_active:
        needs_activator = (sks.get("spec") or {}).get("mode") != "Serve"
    elif needs_activator is None:
        needs_activator = decider.estimate_excess_capacity(state.scaling) < 0
    return "Proxy" if needs_activator else "Serve"


def _report_reason(state: AutoscalerReconciliation, desired: Decision | None) -> None:
    """Record the reason for the revision's size in `status.annotations`.

    Without a decision, the last reason still applies, unless the pods are starting.
    """
    is_starting = state.conditions.status(ACTIVE) == "Unknown"
    reason = desired.reason if desired else _STARTING if is_starting else ""
    if reason and state.reader.snapshot.autoscaler is not None:
        others = state.status.get("annotations") or {}
        state.status["annotations"] = {**others, SCALE_REASON: reason}


def _report_activity(
    state: AutoscalerReconciliation, desired: Decision | None, ready: int, threshold: int
) -> None:
    before = state.conditions.status(ACTIVE)
    is_idle = before == "False" if desired is None else desired.replicas == 0
    if is_idle or threshold == 0:
        has_failed = before == "Unknown" and threshold > 0
        state.conditions.set(ACTIVE, "False", *(_TIMED_OUT if has_failed else _NO_TRAFFIC))
    elif ready < threshold:
        state.conditions.set(ACTIVE, "Unknown", *_QUEUED)
    else:
        state.conditions.set(ACTIVE, "True")
