"""The Ready conditions of components, and the Events for changes in readiness."""

from collections.abc import Iterable

from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core import waits
from ingressctl.core.provider import Readiness
from ingressctl.core.results.outcome import Event
from ingressctl.core.snapshot import Reader
from ingressctl.core.status.conditions import Conditions, Status, get_status

READY = {
    "predictor": "PredictorReady",
    "transformer": "TransformerReady",
    "explainer": "ExplainerReady",
}
TITLE = {"predictor": "Predictor", "transformer": "Transformer", "explainer": "Explainer"}


def is_ready(component: str, conditions: Conditions) -> bool:
    """Return whether the component's Ready condition is True."""
    return conditions.is_true(READY[component])


def find_first_unready(components: Iterable[str], conditions: Conditions) -> str:
    """Return the first component that is not ready, or ""."""
    for name in components:
        if not is_ready(name, conditions):
            return name
    return ""


def format_not_created_reason(component: str) -> str:
    """Return the IngressReady reason used while the component is not ready."""
    return f"{TITLE[component]} ingress not created"


def describe_wait(
    conditions: Conditions, component: str, status: Status, reader: Reader
) -> Readiness:
    """Return the verdict on routes that wait for a component. KServe leaves out the cause."""
    cause = conditions.get(READY[component])
    details = [str(cause[key]) for key in ("reason", "message") if cause.get(key)]
    has_message = details and reader.is_enabled(Switch.READY_REQUIRES_ROUTE)
    message = ": ".join((READY[component], *details)) if has_message else ""
    is_progress = cause.get("status") != "False" and waits.is_reported_as_progress(reader)
    if is_progress or status == "Unknown":
        return Readiness.unknown(format_not_created_reason(component), message)
    return Readiness.unready(format_not_created_reason(component), message)


def build_events(service: InferenceService, conditions: Conditions) -> tuple[Event, ...]:
    """Return an Event if the service became ready, or if a failure ends its readiness.

    A healthy update makes conditions Unknown, not False, and so emits no Warning. One that fails
    does, even if Ready was Unknown in between.
    """
    before = get_status(service.status, "Ready")
    if conditions.is_true("Ready"):
        text = f"InferenceService [{service.name}] is Ready"
        event = Event("Normal", "InferenceServiceReady", text, topic="Ready")
        return () if before == "True" else (event,)
    is_updating = before == "Unknown" and "address" in service.status
    if before != "True" and not is_updating:
        return ()
    failing = sorted(
        kind
        for kind, condition in conditions.by_type.items()
        if kind != "Ready" and _is_failure(condition, conditions)
    )
    if not failing:
        return ()
    text = f"InferenceService [{service.name}] is no longer Ready because of: {', '.join(failing)}"
    return (Event("Warning", "InferenceServiceNotReady", text, topic="Ready"),)


def _is_failure(condition: Raw, conditions: Conditions) -> bool:
    """Return whether a condition reports a failure.

    Informational conditions do not count, nor do routes that wait for a component's update.
    """
    if condition.get("status") != "False" or condition.get("severity"):
        return False
    awaited = (name for name in READY if condition.get("reason") == format_not_created_reason(name))
    return all(conditions.status(READY[name]) == "False" for name in awaited)
