"""Find the tags of the version that has all untagged traffic. They pass any caller.

In Standard mode, one gateway lets such a tag pass and another one has the weights, so the two must
change in order. The status records the tags for that purpose. They are `pending` until the gateways
serve the weights, and `ending` until they serve the refusal, for which the weights wait. The tag
`prev` of a Knative-mode canary at 0% ends in the same way.
"""

from collections.abc import Mapping
from datetime import datetime
from typing import Literal

import msgspec

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.timestamps import format_timestamp, parse_timestamp
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import (
    LATEST_TAG,
    PREVIOUS_TAG,
    STABLE_TAG,
    InferenceService,
)
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import control_annotations, waits
from ingressctl.core.status import route_status, stored_routes
from ingressctl.core.status.route_status import SOLE_VERSION_ANNOTATION
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.tags import names
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import canary_updates

_State = Literal["pending", "valid", "ending"]


class _Record(msgspec.Struct, frozen=True, omit_defaults=True):
    tags: tuple[str, ...] = ()
    state: _State = "valid"
    since: str = ""


_PREVIOUS = _Record((PREVIOUS_TAG,))


def list_standard_tags(service: InferenceService, status: Raw) -> frozenset[str]:
    """Return the tags that a call of the weighted route may carry without being read."""
    found, record = _find_tags(service, status, {}), _read(status)
    if not (service.canaries or list_items(status, "canaryStatuses") or record.tags):
        return found
    return found.intersection(record.tags if record.state == "valid" else ())


def list_knative_tags(service: InferenceService, status: Raw) -> frozenset[str]:
    """Return the predictor's tags whose revision has all traffic, and keeps it under this spec."""
    traffic = list_items(get_mapping(status, "components", "predictor"), "traffic")
    revisions = {get_text(item, "tag"): get_text(item, "revisionName") for item in traffic}
    if not has_several_revisions(service, status):
        return frozenset(filter(None, revisions))
    if rollouts.read_plan(service.raw) or rollout_pins.get_pinned(service.raw, "predictor"):
        return frozenset()
    percent = service.spec.predictor.canaryTrafficPercent
    tag = LATEST_TAG if percent in (None, FULL_PERCENT) else ""
    if (
        percent == 0 and _read(status) == _PREVIOUS
    ):  # it is recorded only if the next share can wait
        tag = PREVIOUS_TAG
    serving = {get_text(item, "revisionName") for item in traffic if item.get("percent")}
    return frozenset((tag,) if tag and serving == {revisions.get(tag)} else ())


def has_several_revisions(service: InferenceService, status: Raw) -> bool:
    """Return whether a Knative-mode predictor has several versions.

    A new revision counts before it is ready, since Knative then gives it traffic at once.
    """
    predictor = get_mapping(status, "components", "predictor")
    revisions = {get_text(target, "revisionName") for target in list_items(predictor, "traffic")}
    revisions.add(get_text(predictor, "latestCreatedRevision"))
    revisions.add(rollout_pins.get_pinned(service.raw, "predictor"))
    return len(revisions - {""}) > 1


def update(
    scope: ServiceScope, result: ComponentsResult, now: datetime, *, is_needed: bool
) -> None:
    """Record a service's sole version, and hold its traffic while that ends."""
    draft, advance = scope.draft, _advance if scope.is_standard else _advance_previous
    record = advance(scope, now) if is_needed else _Record()
    if record.state == "ending" and scope.is_standard:
        canary_updates.hold_weights(scope)
    elif record.state == "ending":
        result.keep_stored(scope.service.object_name("predictor"), scope.reader)
    text = msgspec.json.encode(record).decode() if record.tags else ""
    if text or SOLE_VERSION_ANNOTATION in get_mapping(draft.fields, "annotations"):
        draft.fields = route_status.annotate(draft.fields, SOLE_VERSION_ANNOTATION, text)


def _advance(scope: ServiceScope, now: datetime) -> _Record:
    service, stored = scope.service, _read(scope.service.status)
    found = _find_tags(service, scope.draft.fields, scope.draft.weight_limits)
    tags, is_same = tuple(sorted(found)), not found.isdisjoint(stored.tags)
    was_single = not (stored.tags or list_items(service.status, "canaryStatuses"))
    if (
        not scope.reader.snapshot.is_live
        or (is_same and stored.state == "valid")
        or (tags and was_single)
    ):
        return _Record(tags)
    if is_same and stored.state == "pending":
        return stored if _is_propagating(stored, scope, now) else _Record(tags)
    if not is_same and stored.tags and not _is_withdrawn(stored, scope):
        if stored.state == "valid":
            return _start(stored.tags, "ending", scope, now)
        if stored.state == "ending" and _is_propagating(stored, scope, now):
            return stored
    return _start(tags, "pending", scope, now) if tags else _Record()


def _advance_previous(scope: ServiceScope, now: datetime) -> _Record:
    """Advance the record of `prev`. KServe and rollout plans move traffic without waiting."""
    service, stored = scope.service, _read(scope.service.status)
    if "workloads" not in scope.reader.settings.write or rollouts.read_plan(service.raw):
        return _Record()
    if service.spec.predictor.canaryTrafficPercent == 0:
        return _PREVIOUS
    if not scope.reader.snapshot.is_live or stored.tags != _PREVIOUS.tags:
        return _Record()
    if stored.state == "valid":
        return _start(stored.tags, "ending", scope, now)
    return stored if _is_propagating(stored, scope, now) else _Record()


def _start(tags: tuple[str, ...], state: _State, scope: ServiceScope, now: datetime) -> _Record:
    scope.reader.requeue_after(waits.POLL_SECONDS)
    return _Record(tags, state, format_timestamp(now))


def _is_propagating(record: _Record, scope: ServiceScope, now: datetime) -> bool:
    routes = stored_routes.list_objects(scope.service.owner, scope.reader)
    is_recent = waits.wait_for_settling(parse_timestamp(record.since), scope.reader, now)
    return is_recent or waits.wait_for_gateways(routes, scope.reader, now)


def _is_withdrawn(record: _Record, scope: ServiceScope) -> bool:
    """Return whether the recorded version is a canary that is to get nothing, which never waits."""
    weights = _read_weights(scope.draft.fields, scope.draft.weight_limits)
    return STABLE_TAG not in record.tags and not any(map(weights.get, record.tags))


def _find_tags(service: InferenceService, status: Raw, limits: Mapping[str, int]) -> frozenset[str]:
    weights = _read_weights(status, limits)
    if weights and control_annotations.is_external(service.raw):
        return frozenset()
    if not any(weights.values()):
        return frozenset(names.list_stable_tags(service, status))
    return frozenset(name for name, weight in weights.items() if weight >= FULL_PERCENT)


def _read_weights(status: Raw, limits: Mapping[str, int]) -> dict[str, int]:
    ready = (item for item in list_items(status, "canaryStatuses") if item.get("ready"))
    weights = {get_text(item, "name"): int(item.get("trafficPercent") or 0) for item in ready}
    return {name: limits.get(name, weight) for name, weight in weights.items()}


def _read(status: Raw) -> _Record:
    try:
        return msgspec.json.decode(
            get_text(status, "annotations", SOLE_VERSION_ANNOTATION), type=_Record
        )
    except msgspec.DecodeError:
        return _Record()
