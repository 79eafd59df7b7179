"""Build the status of a KIngress.

With the `kingress-conditions` switch off, reasons and messages are those of Knative's adapters.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api import limits
from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.observed_generation import get_generation
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.status import conditions
from ingressctl.core.status.conditions import ConditionState
from ingressctl.extensions.kingress.adapter import LoadBalancer, Pending, Translation
from ingressctl.sources.knative.ingress.problems import DOMAIN_CONFLICT, Problem

CONFIGURED = "NetworkConfigured"
LOAD_BALANCER_READY = "LoadBalancerReady"

Status = Mapping[str, Any]

_WAITING = "Waiting for load balancer to be ready"
_FAILED = ("ReconcileIngressFailed", "Ingress reconciliation failed")
_CONFLICT = "Ingress rejected: ingress has a conflicting domain with another ingress"


_TRUE, _UNKNOWN = ConditionState("True"), ConditionState("Unknown")


def was_served(stored: Status) -> bool:
    """Return whether the KIngress has ever been Ready."""
    return bool(stored.get("privateLoadBalancer") or stored.get("publicLoadBalancer"))


def has_addresses(stored: Status, translation: Translation) -> bool:
    """Return whether the status names the gateways that the translation uses."""
    return _build_addresses(translation).items() <= stored.items()


def build_ready(obj: Raw, translation: Translation) -> Status:
    """Return the status of a KIngress that every gateway pod serves."""
    return {**_build(obj, _TRUE, _TRUE, _TRUE), **_build_addresses(translation)}


def build_waiting(obj: Raw, pending: Pending | None, detail: str) -> Status:
    """Return the status while the gateways catch up. `detail` says what they answered."""
    waiting = ConditionState(
        "Unknown", "Uninitialized", f"{_WAITING}: {detail}" if detail else _WAITING
    )
    if pending is None:
        return _build(obj, _TRUE, waiting, waiting)
    if pending.is_failed:
        failed = ConditionState("False", pending.reason, pending.message)
        return _build(obj, _TRUE, failed, failed)
    ready = (
        ConditionState("Unknown", pending.reason, pending.message) if pending.reason else waiting
    )
    return _build(obj, _TRUE if pending.is_configured else _UNKNOWN, waiting, ready)


def build_unavailable(obj: Raw, problem: Problem) -> Status:
    """Return the status of a KIngress whose routes are written but cannot all work."""
    failed = ConditionState("False", problem.reason, problem.message)
    return _build(obj, _TRUE, failed, failed)


def build_rejected(obj: Raw, problem: Problem, *, is_detailed: bool) -> Status:
    """Return the status of a KIngress whose routes could not be written."""
    if problem.reason == DOMAIN_CONFLICT:
        failed = ConditionState("False", problem.reason, f"{_CONFLICT}: {problem.message}")
        return _build(obj, _UNKNOWN, failed, failed)
    if is_detailed:
        failed = ConditionState("False", problem.reason, problem.message)
        return _build(obj, failed, _UNKNOWN, failed)
    cause = ConditionState("Unknown", problem.reason, problem.message)
    return _build(obj, cause, _UNKNOWN, ConditionState("Unknown", *_FAILED))


def build_write_failed(obj: Raw, rejected: Ref, message: str) -> Status:
    """Return net-istio's status for an object that the API server rejected."""
    reason, text = f"Reconcile{rejected.kind}Failed", f"failed to update {rejected.kind}: {message}"
    stored = conditions.get_condition(obj.get("status") or {}, CONFIGURED)
    configured = ConditionState(ConditionState.of(stored).status)
    balancer = ConditionState("False", reason, text)
    return _build(obj, configured, balancer, ConditionState("False", *_FAILED))


def _build(
    obj: Raw, configured: ConditionState, balancer: ConditionState, ready: ConditionState
) -> Status:
    """Return a KIngress's status with these conditions.

    The stored addresses stay, because Knative points the Route's Service at them.
    """
    by_type = {LOAD_BALANCER_READY: balancer, CONFIGURED: configured, "Ready": ready}
    status = dict(obj.get("status") or {})
    status["conditions"] = [
        {
            "type": kind,
            **{key: limits.shorten(value) for key, value in condition._asdict().items() if value},
        }
        for kind, condition in by_type.items()
    ]
    if generation := get_generation(obj):
        status["observedGeneration"] = generation
    return status


def _build_addresses(translation: Translation) -> dict[str, Any]:
    return {
        "publicLoadBalancer": _build_address(translation.public),
        "privateLoadBalancer": _build_address(translation.private),
    }


def _build_address(balancer: LoadBalancer) -> dict[str, Any]:
    address = omit_empty(domainInternal=balancer.domain_internal, ip=balancer.ip)
    return {"ingress": [address or {"meshOnly": True}]}
