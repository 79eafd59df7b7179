"""Report a rollout that leaves clients without the model of the spec."""

from collections.abc import Iterator
from datetime import datetime, timedelta

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollout_waits import STABLE_DOWN, STABLE_LOST
from ingressctl.api.kserve.rollouts import PLAN_PATH, Progress
from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import scopes, served_state, target
from ingressctl.sources.kserve.rollouts.knative import revision_state

_ONE_EDIT = timedelta(seconds=10)
"""Revisions of two components that are created this close together come from one edit."""
_LOST_PIN = (
    "; while it is in the spec, it gets all traffic if the Knative Service or the webhook for "
    "Routes is deleted, or is missing from a restore"
)


def check(obj: Raw, progress: Progress, reader: Reader) -> Iterator[Finding]:
    """Report a stable model that is down, gates that cannot see, and a rolled-back model."""
    scope = None if progress.is_accepted else scopes.build(obj, reader)
    if scope is None:
        return
    ref, progress = scope.service.ref, served_state.update(obj, progress, reader)
    if progress.is_stable_down:
        progress = rollouts.add_outage(progress, ref, is_down=True, is_lost=progress.is_stable_lost)
        yield Finding.of(
            codes.STABLE_MODEL_DOWN,
            ref,
            path=PLAN_PATH,
            problem=STABLE_LOST if progress.is_stable_lost else STABLE_DOWN,
            canary=progress.canary,
            share=progress.share,
            remedy=progress.remedy,
        )
    if progress.held and progress.unreadable and (plan := rollouts.read_plan(obj)) and plan.gates:
        yield Finding.of(
            codes.GATE_WITHOUT_METRICS,
            ref,
            path=PLAN_PATH,
            gate=", ".join(gate.title for gate in plan.gates),
            problem=progress.unreadable,
            remedy="the canary stays at 0%, and starts by itself once that is corrected",
        )
    if progress.phase != "RolledBack":
        return
    remaining = f"but still gets {progress.share}% of the traffic"
    yield Finding.of(
        codes.MODEL_ROLLED_BACK,
        ref,
        path=PLAN_PATH,
        canary=progress.canary,
        effect=remaining if progress.share else "and gets no traffic",
        reason=progress.message,
        remedy=f"{progress.revert_advice}, or correct it"
        if progress.changed_runtime
        else "revert or replace the model",
        risk=_LOST_PIN if progress.kserve else "",
    )
    for name in _list_released_followers(scope, progress.canary):
        yield Finding.of(
            codes.COMPONENTS_MISMATCHED,
            ref,
            path=f"spec.{name}",
            component=name,
            effect=f"only the model was rolled back, so the new {name} calls the old model",
            remedy=f"revert the {name} together with the model",
        )


def _list_released_followers(scope: ServiceScope, canary: str) -> Iterator[str]:
    """Yield the components that serve a part of the rejected edit, which a hold allows."""
    latest = get_text(scope.get_component_status(canary), "latestCreatedRevision")
    rejected_at = _get_creation(revision_state.read(scope, latest).raw)
    for name in target.list_followers(scope.service, canary):
        stable = revision_state.read(scope, rollout_pins.get_stable(scope.service.raw, name))
        status = scope.get_component_status(name)
        previous = revision_state.read(scope, get_text(status, rollout_pins.PREVIOUS_FIELD))
        is_latest = stable.name == status.get("latestCreatedRevision")
        is_changed = is_latest and previous.model not in ("", stable.model)
        created_at = _get_creation(stable.raw)
        if is_changed and created_at and rejected_at and abs(created_at - rejected_at) <= _ONE_EDIT:
            yield name


def _get_creation(revision: Raw) -> datetime | None:
    return parse_timestamp(get_text(revision, "metadata", "creationTimestamp"))
