"""Reconcile a Configuration: one Revision per generation, and the latest that is ready."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import partial
from typing import Any

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, is_terminating, kind_of, ref_of
from ingressctl.core.results.outcome import Event, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions.serving import generations
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.sources.knative.common import labeler
from ingressctl.sources.knative.common.condition_set import READY
from ingressctl.sources.knative.common.reconciliation import Reconciliation, get_readiness
from ingressctl.sources.knative.configuration import garbage_collection, restore, revisions
from ingressctl.sources.knative.configuration.templates import TemplateError

LATEST_CREATED, LATEST_READY = "latestCreatedRevisionName", "latestReadyRevisionName"

_FAILED = "RevisionFailed"


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the Revision to create, the Revisions to delete and the status."""
    if is_terminating(obj):
        return Outcome(objects=())
    state = Reconciliation(obj, (), reader, now)
    owned = [child for child in reader.owned(state.owner) if kind_of(child) == REVISION.identity]
    try:
        restore.resume_numbering(state, owned)
        current = _sync_revision(state, revisions.choose_name(state, owned))
    except TemplateError as error:
        _mark_creation_failed(state, str(error))
        state.errors.append(error.fault)
        current = None
    if current is not None:
        _report_latest_created(state, current)
        _report_latest_ready(state, current, owned)
        garbage_collection.collect(state, owned)
    labeler.remove_stale_routes(state)
    report = partial(_report_rejection, obj, reader, now)
    return replace(state.finish(), report_rejection=report)


def _sync_revision(state: Reconciliation, name: str) -> Raw | None:
    """Return the current Revision, or None if another Revision has its name."""
    revision = state.get(REVISION, name)
    if revision is None:
        revision = revisions.create(state, name)
        state.announce("Created", f'Created Revision "{name}"')
        return revision
    is_owned = state.owner.controls(revision)
    if is_owned and revisions.is_reusable(state, state.obj, revision):
        return revision
    if not is_owned and controller_ref(revision) == state.owner.ref:
        message = f'Waiting for Revision "{name}" of a deleted Configuration to be deleted.'
        state.conditions.set(READY, "Unknown", "NotOwned", message)
    else:
        _mark_creation_failed(state, f'revisions.serving.knative.dev "{name}" already exists')
    return None


def _mark_creation_failed(state: Reconciliation, cause: str) -> None:
    message = f"Revision creation failed with message: {cause}."
    state.conditions.set(READY, "False", _FAILED, message)


def _report_rejection(
    obj: Raw, reader: Reader, now: datetime, _: Ref, cause: str
) -> Mapping[str, Any]:
    """Return the status after a rejected write, which does not name the missing Revision."""
    state = Reconciliation(obj, (), reader, now)
    _mark_creation_failed(state, cause)
    return state.finish().status or {}


def _report_latest_created(state: Reconciliation, revision: Raw) -> None:
    name = state.status[LATEST_CREATED] = ref_of(revision).name
    was_ready = state.status.get(LATEST_READY) == name
    ready = conditions.get_condition(revision.get("status") or {}, READY)
    if ready.get("status") == "False":
        message = f'Revision "{name}" failed with message: {ready.get("message") or ""}.'
        if state.conditions.get(READY).get("message") != message:
            reason = "LatestReadyFailed" if was_ready else "LatestCreatedFailed"
            state.events.append(Event("Warning", reason, message))
        state.conditions.set(READY, "False", _FAILED, message)
    elif not was_ready or not state.conditions.is_true(READY):
        state.conditions.set(READY, "Unknown")


def _report_latest_ready(state: Reconciliation, current: Raw, owned: Sequence[Raw]) -> None:
    previous = state.status.get(LATEST_READY)
    candidates = (current, *_list_fallbacks(state, owned))
    latest = next((item for item in candidates if get_readiness(item) == "True"), None)
    if latest is None:
        return
    name = state.status[LATEST_READY] = ref_of(latest).name
    if latest is current:
        state.conditions.set(READY, "True")
    if not previous:
        state.announce("ConfigurationReady", "Configuration becomes ready")
    if name != previous:
        state.announce("LatestReadyUpdate", f'LatestReadyRevisionName updated to "{name}"')


def _list_fallbacks(state: Reconciliation, owned: Sequence[Raw]) -> list[Raw]:
    """Return the Revisions, newest first, that are not older than the latest ready one."""
    get_generation = generations.get_revision_number
    latest_ready = state.status.get(LATEST_READY)
    oldest = next((get_generation(item) for item in owned if ref_of(item).name == latest_ready), 0)
    eligible = restore.select_fallbacks(state, owned)
    newer = (item for item in eligible if get_generation(item) >= oldest)
    return sorted(newer, key=get_generation, reverse=True)
