"""Detect and back off from objects that do not keep the state that was applied.

The same body is never sent twice for one resource version. Fields left by other managers are
removed once, and any remaining difference is reported and tolerated. If another field manager
reverts an object three times in a minute, writes to it pause. An edit of KServe's ConfigMap ends
every pause, because that ConfigMap has the setting that stops KServe from writing routes.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from hashlib import blake2b
from typing import Any, Literal

import orjson

from ingressctl.api.formats.mappings import get_mapping, omit_empty
from ingressctl.api.formats.merge_patch import build_merge_patch
from ingressctl.api.refs import Ref, version_of
from ingressctl.core import finding_facts
from ingressctl.core.drift import managed_fields
from ingressctl.core.results.outcome import Finding
from ingressctl.core.store import serialization
from ingressctl.finding_codes import codes
from ingressctl.reconcile.writes.planner import Apply

MAX_REWRITES, WINDOW_SECONDS, BACKOFF_SECONDS = 3, 60.0, 600.0
"""This many rewrites within the window are a conflict, and writes pause for the backoff."""

DELETED_BACKOFF_SECONDS = 10.0
"""The backoff for an object that keeps being deleted. It is short because traffic is down."""

WriteAction = Literal["apply", "trim", "leave"]
"""Apply the object, apply it and remove leftover fields, or skip it."""


class RewriteCounter:
    """Counts the rewrites caused by another manager reverting a change."""

    __slots__ = ("_times",)

    def __init__(self) -> None:
        self._times: tuple[float, ...] = ()

    def record_rewrite(self, now: float) -> bool:
        """Record a rewrite. Return True, and reset, if it reaches the conflict threshold."""
        self._times = (*self._times, now)[-MAX_REWRITES:]
        if len(self._times) < MAX_REWRITES or now - self._times[0] > WINDOW_SECONDS:
            return False
        self._times = ()
        return True


@dataclass(slots=True)
class _LastWrite:
    body: bytes
    version: str = ""
    generation: int | None = None
    action: WriteAction = "apply"
    rewrites: RewriteCounter = field(default_factory=RewriteCounter)
    finding: Finding | None = None
    backoff_until: float = 0.0


class ConflictTracker:
    """Tracks the last write to each object. Times are monotonic seconds."""

    def __init__(self) -> None:
        self._last: dict[Ref, _LastWrite] = {}
        self._refs_by_owner: dict[Ref, set[Ref]] = {}
        """Used to drop an owner's entries when it is deleted."""
        self._config_version = ""

    def observe_config(self, version: str) -> None:
        """End all pauses if KServe's ConfigMap has a new resource version."""
        if version != self._config_version:
            self._config_version = version
            for last in self._last.values():
                last.backoff_until, last.rewrites = 0.0, RewriteCounter()

    def decide(self, apply: Apply, owner: Ref, now: float) -> WriteAction:
        """Decide how to handle an object that differs from its desired state."""
        self._refs_by_owner.setdefault(owner, set()).add(apply.ref)
        body, version = digest(apply.body), version_of(apply.stored or {})
        last = self._last.get(apply.ref)
        if last is None or last.body != body:
            self._last[apply.ref] = _LastWrite(body)
            return "apply"
        if apply.stored is None and last.backoff_until > now + DELETED_BACKOFF_SECONDS:
            last.backoff_until = 0.0  # the object in conflict was deleted
        if last.backoff_until > now:
            return "leave"
        if last.version == version or _has_same_generation(last, apply):
            return self._decide_unchanged(last, apply)
        last.action = "apply"
        if last.rewrites.record_rewrite(now):
            backoff = DELETED_BACKOFF_SECONDS if apply.stored is None else BACKOFF_SECONDS
            last.backoff_until = now + backoff
            others = managed_fields.list_other_managers(apply.stored or {})
            reverted = ("the existence",) if apply.stored is None else list_differing_paths(apply)
            last.finding = build_conflict_finding(
                apply.ref, str(apply.ref), others, reverted, backoff
            )
            return "leave"
        return "apply"

    def record_write(self, ref: Ref, stored: serialization.StoreItem, action: WriteAction) -> None:
        """Record the API server's response to a write."""
        last = self._last.get(ref)
        if last is not None:
            last.version, last.action = serialization.get_identity(stored)[1], action
            if ref.kind == "Deployment":
                last.generation = serialization.deserialize(stored)["metadata"].get("generation")

    def forget(self, ref: Ref) -> None:
        """Forget an object that was deleted or whose write failed."""
        self._last.pop(ref, None)

    def forget_all(self, owner: Ref) -> None:
        """Forget all objects of a deleted owner."""
        for ref in self._refs_by_owner.pop(owner, ()):
            self.forget(ref)

    def get_findings(self, ref: Ref) -> tuple[Finding, ...]:
        """Return the findings that explain why an object is skipped."""
        last = self._last.get(ref)
        return () if last is None or last.finding is None else (last.finding,)

    def _decide_unchanged(self, last: _LastWrite, apply: Apply) -> WriteAction:
        """Handle an object that is unmodified since the last write but still differs."""
        if last.action == "apply":
            return "trim"
        last.finding = Finding.of(
            codes.STORED_OBJECT_DIFFERS,
            apply.ref,
            object=str(apply.ref),
            fields=", ".join(list_differing_paths(apply)),
        )
        return "leave"


def _has_same_generation(last: _LastWrite, apply: Apply) -> bool:
    """Return whether an object still has the generation of the last apply.

    Its resource version would not do: a Deployment's status changes throughout a rollout, which
    reverts nothing.
    """
    if last.generation is None or apply.stored is None or apply.method != "apply":
        return False
    return bool(apply.stored["metadata"].get("generation") == last.generation)


def build_conflict_finding(
    ref: Ref,
    subject: str,
    managers: Sequence[str],
    fields: Iterable[str],
    backoff: float = BACKOFF_SECONDS,
) -> Finding:
    """Report that `subject` is left to the first manager for `backoff` seconds."""
    return Finding.of(
        codes.FIELD_MANAGER_CONFLICT,
        ref,
        manager=managers[0] if managers else "another client",
        fields=", ".join(fields),
        object=subject,
        seconds=int(backoff),
    )


def list_differing_paths(apply: Apply) -> tuple[str, ...]:
    """Return the paths, two levels deep, where the stored and desired objects differ."""
    found: list[str] = []
    for section in ("metadata", "spec"):
        desired, stored = apply.body.get(section) or {}, (apply.stored or {}).get(section) or {}
        fields = managed_fields.MERGED if section == "metadata" else sorted({*desired, *stored})
        found += [f"{section}.{key}" for key in fields if desired.get(key) != stored.get(key)]
    return tuple(found)


def build_cleanup_patch(apply: Apply) -> Mapping[str, Any]:
    """Return a JSON merge patch that removes undesired fields from the stored object.

    It covers the spec, labels and annotations. Lists are replaced as a whole.
    """
    desired, stored = apply.whole or apply.body, apply.stored or {}
    meta = {
        key: build_merge_patch(
            get_mapping(desired, "metadata", key), get_mapping(stored, "metadata", key)
        )
        for key in managed_fields.MERGED
    }
    spec = build_merge_patch(desired.get("spec") or {}, stored.get("spec") or {})
    return omit_empty(metadata=omit_empty(**meta), spec=spec)


def digest(value: Mapping[str, Any]) -> bytes:
    """Hash a mapping independently of its key order."""
    return blake2b(orjson.dumps(value, option=orjson.OPT_SORT_KEYS), digest_size=16).digest()


def get_retry_delay(findings: Iterable[Finding]) -> float | None:
    """Return the seconds until the first backoff that the findings report ends, or None."""
    delays = map(finding_facts.BACKOFF_SECONDS.read, findings)
    return min((delay for delay in delays if delay is not None), default=None)
