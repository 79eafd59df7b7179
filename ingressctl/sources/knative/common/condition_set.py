"""Conditions whose Ready condition follows Knative Serving's rules exactly."""

from collections.abc import Iterable, Mapping
from typing import Any

from ingressctl.api import limits
from ingressctl.core.status.conditions import ConditionState, Status

READY = "Ready"


class ConditionSet:
    """The conditions of one object during one reconcile. `dependents` determine Ready.

    Unlike in `core.status.conditions.Conditions`, Ready is updated by every call of `set`, so the
    order of the calls decides which reason it reports.
    """

    def __init__(self, dependents: tuple[str, ...], stored: Iterable[Mapping[str, Any]]) -> None:
        self.dependents = dependents
        self.by_type = {item["type"]: dict(item) for item in stored if "type" in item}
        self._change_order: dict[str, int] = {}
        self._changes = 0
        initial: Status = "True" if self.is_true(READY) else "Unknown"
        for kind in (READY, *dependents):
            if kind not in self.by_type:
                self._store(kind, initial)

    def get(self, kind: str) -> Mapping[str, Any]:
        """Return the condition, or an empty mapping if it is missing."""
        return self.by_type.get(kind) or {}

    def status(self, kind: str) -> str:
        """Return "True", "False" or "Unknown". A missing condition is Unknown."""
        return str(self.get(kind).get("status") or "Unknown")

    def is_true(self, kind: str) -> bool:
        """Return whether the condition is True."""
        return self.get(kind).get("status") == "True"

    def set(self, kind: str, status: Status, reason: str = "", message: str = "") -> None:
        """Set a condition and update Ready.

        Ready takes the reason of a dependent that is set to False, or to Unknown while no
        dependent is False. After True, it reports the latest condition that is not True.
        """
        self._store(kind, status, reason, message)
        if status == "True":
            self._derive_ready()
        elif status == "Unknown" and "False" in map(self.status, self.dependents):
            if self.status(READY) != "False":
                self._store(READY, "False", reason, message)
        elif kind in self.dependents:
            self._store(READY, status, reason, message)

    def copy(self, kind: str, source: Mapping[str, Any]) -> None:
        """Set a condition from one of a child's. A missing condition changes nothing."""
        if source.get("status") == "True":
            self.set(kind, "True")
        elif source:
            self.set(kind, *ConditionState.of(source))

    def drop(self, kind: str) -> None:
        """Remove a condition that Ready does not depend on."""
        self.by_type.pop(kind, None)

    def dump(self) -> list[dict[str, Any]]:
        """Return the conditions sorted by type, as Knative stores them."""
        return [self.by_type[kind] for kind in sorted(self.by_type)]

    def _derive_ready(self) -> None:
        blocking = [
            kind
            for kind, item in self.by_type.items()
            if kind != READY and item.get("status") != "True" and not item.get("severity")
        ]
        if blocking:
            latest = max(sorted(blocking), key=self._get_precedence)
            self._store(READY, *ConditionState.of(self.get(latest)))
        elif not self.is_true(READY):
            self._store(READY, "True")

    def _get_precedence(self, kind: str) -> tuple[bool, int, str]:
        stored_time = str(self.get(kind).get("lastTransitionTime") or "")
        return self.status(kind) == "False", self._change_order.get(kind, 0), stored_time

    def _store(self, kind: str, status: Status, reason: str = "", message: str = "") -> None:
        old = self.get(kind)
        new = {"type": kind, "status": status}
        if reason:
            new["reason"] = reason
        if message:
            new["message"] = limits.shorten(message)
        if kind != READY and kind not in self.dependents:
            new["severity"] = "Info"
        if old.get("status") == status and (changed_at := old.get("lastTransitionTime")):
            new["lastTransitionTime"] = changed_at
        if new != old:
            self._changes += 1
            self.by_type[kind], self._change_order[kind] = new, self._changes
