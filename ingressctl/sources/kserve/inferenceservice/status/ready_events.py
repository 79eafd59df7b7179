"""Emit Events when an InferenceService's Ready condition changes."""

from __future__ import annotations

from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.core.conditions import Conditions, get_status
from ingressctl.core.outcome import Event


def build_events(service: InferenceService, conditions: Conditions) -> tuple[Event, ...]:
    """Return an Event if the service became ready or stopped being ready."""
    was_ready = get_status(service.status, "Ready") == "True"
    ready = conditions.is_true("Ready")
    if was_ready == ready:
        return ()
    if ready:
        text = f"InferenceService [{service.name}] is Ready"
        return (Event("Normal", "InferenceServiceReady", text, topic="Ready"),)
    failing = sorted(
        kind
        for kind, condition in conditions.by_type.items()
        if kind != "Ready" and condition.get("status") == "False"
    )
    text = f"InferenceService [{service.name}] is no longer Ready because of: {', '.join(failing)}"
    return (Event("Warning", "InferenceServiceNotReady", text, topic="Ready"),)
