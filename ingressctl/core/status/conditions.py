"""Status conditions, following Knative's rules for severity and the Ready condition.

As in KServe, PredictorReady and IngressReady have error severity and so determine Ready. Other
conditions have severity Info unless a compatibility switch changes that.
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal, NamedTuple

from ingressctl.api import limits

Status = Literal["True", "False", "Unknown"]

HOST_NOT_ON_GATEWAY = "HostNotOnGateway"
"""The reason of a route condition if the Gateway does not serve the published host."""
ADDITIONAL_ROUTES_READY = "AdditionalRoutesReady"
CANARY_BYPASSED = "CanaryBypassed"
"""An informational condition, which exists while some requests cannot reach a canary."""
CALLERS_MOVING = "CallersMoving"
"""The reason of that condition while the callers move to a new alias."""
MODELS_PUBLISHED = "ModelsPublished"
"""An informational condition: a service that loses a model name still serves its own hosts."""

TRAFFIC_SETTLED = "TrafficSettled"
"""Condition type that is False while a route change is still reaching the gateways."""


class ConditionState(NamedTuple):
    """The status, reason and message of a condition."""

    status: Status
    reason: str = ""
    message: str = ""

    @classmethod
    def of(cls, stored: Mapping[str, Any]) -> ConditionState:
        """Read a stored condition. A missing or invalid status counts as Unknown."""
        status: Status = (
            stored["status"] if stored.get("status") in ("True", "False") else "Unknown"
        )
        return cls(status, str(stored.get("reason") or ""), str(stored.get("message") or ""))

    @property
    def ready(self) -> bool:
        """Whether the status is True."""
        return self.status == "True"


@dataclass(slots=True)
class Conditions:
    """A mutable set of conditions, keyed by type and used within one reconcile.

    Ready is derived from the `dependents`. It is recomputed lazily, when it is read.
    """

    dependents: tuple[str, ...]
    by_type: dict[str, dict[str, Any]] = field(default_factory=dict)
    _changed: bool = False

    @classmethod
    def load(cls, dependents: tuple[str, ...], stored: Iterable[Mapping[str, Any]]) -> Conditions:
        """Return a mutable copy of the stored conditions."""
        return cls(dependents, {item["type"]: dict(item) for item in stored if "type" in item})

    def initialise(self) -> None:
        """Add Ready and its dependents as Unknown if they are missing."""
        for kind in ("Ready", *self.dependents):
            self.by_type.setdefault(kind, {"type": kind, "status": "Unknown"})

    def status(self, kind: str) -> str:
        """Return "True", "False" or "Unknown". A missing condition is Unknown."""
        return str(self.get(kind).get("status") or "Unknown")

    def is_true(self, kind: str) -> bool:
        """Return whether the condition is True."""
        return self.get(kind).get("status") == "True"

    def has(self, kind: str) -> bool:
        """Return whether the condition exists."""
        return kind in self.by_type

    def get(self, kind: str) -> Mapping[str, Any]:
        """Return the condition, or an empty mapping if it is missing."""
        if kind == "Ready":
            self.recompute_ready()
        return self.by_type.get(kind) or {}

    def set(self, kind: str, status: Status, reason: str = "", message: str = "") -> None:
        """Set a condition, keeping its transition time if the status is unchanged."""
        new: dict[str, Any] = {"type": kind, "status": status}
        if reason:
            new["reason"] = reason
        if message:
            new["message"] = limits.shorten(message)
        if kind not in self.dependents:
            new["severity"] = "Info"
        old = self.by_type.get(kind)
        if old is not None and "lastTransitionTime" in old and old.get("status") == status:
            new["lastTransitionTime"] = old["lastTransitionTime"]
        if new != old:
            self.by_type[kind] = new
            self._changed = True

    def drop(self, kind: str) -> None:
        """Remove a condition if it exists."""
        if self.by_type.pop(kind, None) is not None:
            self._changed = True

    def recompute_ready(self) -> None:
        """Derive Ready from its dependents. False takes precedence over Unknown."""
        if not self._changed:
            return
        self._changed = False
        present = [
            condition
            for kind, condition in self.by_type.items()
            if kind != "Ready" and not condition.get("severity")
        ]
        missing = [kind for kind in self.dependents if kind not in self.by_type]
        blocking = _find_latest(present, "False") or _find_latest(present, "Unknown")
        if blocking is None and missing:
            blocking = {"status": "Unknown"}
        ready: dict[str, Any] = {"type": "Ready", "status": "True"}
        if blocking is not None:
            ready["status"] = blocking["status"]
            ready.update({key: blocking[key] for key in ("reason", "message") if blocking.get(key)})
        old = self.by_type.get("Ready")
        if old and old.get("status") == ready["status"] and "lastTransitionTime" in old:
            ready["lastTransitionTime"] = old["lastTransitionTime"]
        self.by_type["Ready"] = ready

    def dump(self) -> list[dict[str, Any]]:
        """Return the conditions sorted by type, as Knative stores them."""
        self.recompute_ready()
        return [self.by_type[kind] for kind in sorted(self.by_type)]


def mark_false(
    status: Mapping[str, Any], kind: str, *, reason: str, message: str
) -> dict[str, Any]:
    """Return a copy of `status` with the condition, and therefore Ready, set to False."""
    return set_dependent(status, kind, "False", reason=reason, message=message)


def set_dependent(
    status: Mapping[str, Any], kind: str, value: Status, *, reason: str = "", message: str = ""
) -> dict[str, Any]:
    """Return a copy of `status` with a condition set that Ready depends on."""
    conditions = Conditions.load((kind,), status.get("conditions") or ())
    conditions.set(kind, value, reason, message)
    return {**status, "conditions": conditions.dump()}


def set_informational(
    status: Mapping[str, Any], kind: str, value: Status, *, reason: str = "", message: str = ""
) -> dict[str, Any]:
    """Return a copy of `status` with an Info condition set, which Ready ignores."""
    conditions = Conditions.load((), status.get("conditions") or ())
    conditions.set(kind, value, reason, message)
    return {**status, "conditions": conditions.dump()}


def get_unsettled_since(stored: Mapping[str, Any]) -> datetime | None:
    """Return when TrafficSettled became False, or None if it is not False."""
    found = get_condition(stored, TRAFFIC_SETTLED)
    if not found or found.get("status") != "False" or not found.get("lastTransitionTime"):
        return None
    return datetime.fromisoformat(str(found["lastTransitionTime"]))


def get_status(stored: Mapping[str, Any], kind: str) -> str:
    """Return the status of a stored condition, or "" if the condition is missing."""
    found = get_condition(stored, kind)
    return str(found.get("status") or "Unknown") if found else ""


def get_reason(stored: Mapping[str, Any], kind: str) -> str:
    """Return the reason of a stored condition, or ""."""
    return str(get_condition(stored, kind).get("reason") or "")


def get_condition(stored: Mapping[str, Any], kind: str) -> Mapping[str, Any]:
    """Return a stored condition, or an empty mapping if it is missing."""
    conditions: Iterable[Mapping[str, Any]] = stored.get("conditions") or ()
    for item in conditions:
        if item.get("type") == kind:
            return item
    return {}


def omit_conditions(status: Mapping[str, Any], kinds: Collection[str]) -> Mapping[str, Any]:
    """Return a copy of `status` without conditions of the given types."""
    rest = [item for item in status.get("conditions") or () if item.get("type") not in kinds]
    return {**status, "conditions": rest}


def stamp_transition_times(
    status: Mapping[str, Any], stored: Mapping[str, Any], now: str
) -> Mapping[str, Any]:
    """Return a copy of `status` with lastTransitionTime set on every condition.

    Conditions whose status changed get `now` (RFC 3339). The others keep their stored time.
    """
    if "conditions" not in status:
        return status
    known = {item.get("type"): item for item in stored.get("conditions") or ()}
    stamped = [
        _stamp_condition(item, known.get(item.get("type")), now) for item in status["conditions"]
    ]
    return {**status, "conditions": stamped}


def _stamp_condition(
    condition: Mapping[str, Any], old: Mapping[str, Any] | None, now: str
) -> Mapping[str, Any]:
    if old is not None and old.get("status") == condition.get("status"):
        return {**condition, "lastTransitionTime": old.get("lastTransitionTime") or now}
    return {**condition, "lastTransitionTime": now}


def set_transition_time(status: Mapping[str, Any], kind: str, when: str) -> dict[str, Any]:
    """Return a copy of `status` with one condition's lastTransitionTime overwritten."""
    found = [
        {**item, "lastTransitionTime": when} if item.get("type") == kind else item
        for item in status.get("conditions") or ()
    ]
    return {**status, "conditions": found}


def restore_transition_times(
    status: Mapping[str, Any], stored: Mapping[str, Any]
) -> Mapping[str, Any]:
    """Copy the stored lastTransitionTime to each condition whose status is unchanged.

    A condition that flips and flips back within one reconcile counts as unchanged.
    """
    known = {
        item.get("type"): item
        for item in stored.get("conditions") or ()
        if "lastTransitionTime" in item
    }
    if not known or "conditions" not in status:
        return status
    return {**status, "conditions": [_restore_time(item, known) for item in status["conditions"]]}


def _restore_time(
    condition: Mapping[str, Any], known: Mapping[Any, Mapping[str, Any]]
) -> dict[str, Any]:
    old = known.get(condition.get("type"))
    if old is None or old.get("status") != condition.get("status"):
        return dict(condition)
    return {**condition, "lastTransitionTime": old["lastTransitionTime"]}


def _find_latest(conditions: Iterable[dict[str, Any]], status: str) -> dict[str, Any] | None:
    found = [item for item in conditions if item.get("status") == status]
    return max(found, key=lambda item: str(item.get("lastTransitionTime") or ""), default=None)
