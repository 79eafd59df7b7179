"""Remember the specs that a service has recently served, so that a return to one always lands.

An entry has the hash of a spec, and the identity of each model to which that spec gave traffic. The
spec alone does not identify those models, because its runtime can change, or read its annotations.

The history is in `status.annotations`, which KServe keeps. It ends with the most recent entry.

A spec is hashed by its models, names, ports and shares, and by whether it had a plan. It counts
once each component, and each canary to which it gives a share, has a ready pod. If the runtime has
changed since, the names, ports and shares may still return, but a plan treats the model as a new
one. A spec that release 0.14 recorded may return as it was, but its models are not accepted in any
other spec.

Such an entry does not show a canary's runtime, or whether that canary ever started.
"""

from collections.abc import Mapping

import msgspec

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import model_records, rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating, ref_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, route_status, workload_progress
from ingressctl.sources.kserve.inferenceservice import edit_identity
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import revisions
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import promotions
from ingressctl.sources.kserve.rollouts import (
    model_identity,
    scopes,
    storage,
    target,
    workload_state,
)

MAX_ENTRIES = 10


class ServedSpec(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """A spec whose components and canaries were all ready, and had the shares that it asks for."""

    spec: str
    models: dict[str, str] = {}
    """The model of each component in which it had all traffic."""
    is_reverted: bool = False
    """Whether the service has since gone back to earlier models."""
    served: dict[str, str] | None = None
    """The result of `identify_models`. None in an entry of release 0.14."""

    def matches(self, spec: str, models: Mapping[str, str]) -> bool:
        """Return whether it is about this spec, and names no other model."""
        if self.served is None:
            return self.spec == spec and self.models.items() <= models.items()
        return self.spec == spec and self.served == models


def identify_models(scope: ServiceScope) -> dict[str, str]:
    """Identify the model of each component, and of each canary that gets traffic from the spec."""
    names = (name for name, _ in scope.service.components)
    models = {name: model_identity.identify_component(scope, name) for name in names}
    for name in _list_canary_shares(scope):
        models[f"canary/{name}"] = model_identity.identify_canary(scope, name)
    return models


def _list_canary_shares(scope: ServiceScope) -> dict[str, int]:
    """Return the canaries' percentages. A plan's canary is left out, since the plan judges it."""
    canaries = scope.service.canaries if scope.is_standard else ()
    shares = {canary.predictor.name or "": canary.trafficPercent for canary in canaries}
    if plan := rollouts.read_plan(scope.service.raw):
        shares.pop(plan.canary or next(iter(shares), ""), None)
    return {name: share for name, share in shares.items() if share}


def is_return(before: ServiceScope, after: ServiceScope) -> bool:
    """Return whether an edit restores a recently served spec, and none of its models is rejected.

    Files have no history, so a command names the services that Git shows to be reverted.
    """
    old, new = (_identify(scope) for scope in (before, after))
    is_known = any(entry.matches(*new) for entry in _read(before.service.status))
    is_known = is_known or after.service.ref in after.reader.settings.reverted
    return old != new and is_known and not _has_rejected_model(before, after)


def restores_spec(before: ServiceScope, after: ServiceScope) -> bool:
    """Return whether an edit restores a served spec, whose runtime may have changed since."""
    old, new = (edit_identity.identify_spec(scope.service.raw) for scope in (before, after))
    is_known = any(entry.spec == new for entry in _read(before.service.status))
    return old != new and is_known and not _has_rejected_model(before, after)


def _identify(scope: ServiceScope) -> tuple[str, dict[str, str]]:
    return edit_identity.identify_spec(scope.service.raw), identify_models(scope)


def _has_rejected_model(before: ServiceScope, after: ServiceScope) -> bool:
    progress, record = storage.read(before)
    rejected = record.add_result(progress).rejected if record else ()
    models = {rollouts.split_digest(entry.model)[0] for entry in rejected}
    if not models.isdisjoint(identify_models(after).values()):
        return True
    # Beside KServe, the record names the models by their Revisions.
    names = () if after.is_standard else (name for name, _ in after.service.components)
    own_specs = {entry.own_spec for entry in rejected}
    return any(model_identity.hash_own_spec(after, name) in own_specs for name in names)


def list_accepted(scope: ServiceScope, component: str) -> list[str]:
    """Return the models that a new plan need not check, because they have had all traffic.

    One that was reverted is left out, unless the whole spec returns: the plan may have been added
    in order to catch it. So is one that release 0.14 has recorded, which kept rejected models.
    """
    spec = edit_identity.identify_spec(scope.service.raw)
    entries = (
        entry
        for entry in _read(scope.service.status)
        if entry.spec == spec or (entry.served and not entry.is_reverted)
    )
    return [entry.models[component] for entry in entries if component in entry.models]


def record(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Return the outcome whose history has the spec once that is served, and no rejected model."""
    stored = get_mapping(obj, "status")
    status = stored if outcome.status is None else outcome.status
    history = earlier = _read(stored)
    is_ready = conditions.get_status(status, "Ready") == "True"
    if is_ready and (entry := _describe_if_served(obj, outcome, reader)):
        history = _add(history, entry)
    # The stored status has the verdict of `canary abort`, and the new one that of a rollback.
    rejected = _list_rejected(stored) | _list_rejected(status)
    history = [
        item for item in history if rejected.isdisjoint((item.served or item.models).values())
    ]
    if history == earlier and (outcome.status is None or not history):
        return outcome
    text = msgspec.json.encode(history).decode() if history else ""
    return replace(
        outcome, status=route_status.annotate(status, route_status.SERVED_ANNOTATION, text)
    )


def _list_rejected(status: Raw) -> set[str]:
    """Return the identities that the rejected models have in a spec."""
    annotations = get_mapping(status, "annotations")
    record, progress = model_records.parse(annotations), rollouts.parse_progress(annotations)
    if record is None:
        return set()
    models = {entry.model for entry in record.add_result(progress).rejected} - {*record.accepted}
    if progress and progress.kserve and progress.model in models:  # that is a Revision's identity
        models.add(progress.kserve.source)
    return {rollouts.split_digest(model)[0] for model in models} - {""}


def _read(status: Raw) -> list[ServedSpec]:
    text = get_text(status, "annotations", route_status.SERVED_ANNOTATION)
    try:
        return msgspec.json.decode(text or "[]", type=list[ServedSpec])
    except msgspec.DecodeError, RecursionError:
        return []


def _add(history: list[ServedSpec], new: ServedSpec) -> list[ServedSpec]:
    """Append an entry. If its models have served before, those that followed them are reverted."""
    kept, has_passed = [], False
    for entry in history:
        has_same_models = entry.models == new.models
        has_passed = has_passed or has_same_models
        if not entry.matches(new.spec, new.served or {}):
            is_reverted = not has_same_models and (has_passed or entry.is_reverted)
            kept.append(replace(entry, is_reverted=is_reverted))
    return [*kept, new][-MAX_ENTRIES:]


def _describe_if_served(obj: Raw, outcome: Outcome, reader: Reader) -> ServedSpec | None:
    """Return the entry for a spec that has begun to serve, or None."""
    is_kept = reader.settings.has_only_rollouts or reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    if not is_kept or is_terminating(obj):
        return None
    scope = scopes.build(obj, reader)
    if scope is None or scope.service.stopped:
        return None
    if scope.is_standard and reader.settings.has_only_rollouts:
        return None  # no rule applies to it
    (spec, served), history = _identify(scope), _read(scope.service.status)
    if history and (history[-1].spec, history[-1].served) == (spec, served):
        return None
    shares = {name: _find_share(scope, name, outcome) for name, _ in scope.service.components}
    canaries = _list_canary_shares(scope)
    if None in shares.values() or not all(_has_started(scope, name, outcome) for name in canaries):
        return None
    if sum(canaries.values()) >= FULL_PERCENT:
        shares["predictor"] = 0
    full = (name for name, share in shares.items() if share == FULL_PERCENT)
    return ServedSpec(spec, {name: served[name] for name in full if served[name]}, served=served)


def _find_share(scope: ServiceScope, component: str, outcome: Outcome) -> int | None:
    """Return the share of a component's model, or None until it serves as the spec asks."""
    obj, name = scope.service.raw, scope.service.object_name(component)
    if scope.is_standard:
        workload, share = scope.get_deployment(name), FULL_PERCENT
        is_ready = _is_available(workload)
    else:
        workload = scope.reader.get(scope.build_ref(KNATIVE_SERVICE, name)) or {}
        status = get_mapping(workload, "status")
        is_planned = rollouts.read_plan(obj) is not None
        share = FULL_PERCENT if is_planned else revisions.get_percent(obj, component)
        served = route_pins.sum_share(workload, get_text(status, "latestCreatedRevisionName"))
        is_ready = is_observed(workload) and conditions.get_status(status, "Ready") == "True"
        progress = outcome.rollout.progress if outcome.rollout else rollouts.read_progress(obj)
        is_ready = is_ready and served >= share and (progress is None or progress.is_complete)
    return share if is_ready and _has_model(scope, workload, outcome, component) else None


def _has_started(scope: ServiceScope, name: str, outcome: Outcome) -> bool:
    """Return whether a Standard-mode canary has ready pods, and only those of its model."""
    canary = next(item for item in scope.service.canaries if (item.predictor.name or "") == name)
    workload = scope.get_deployment(scope.service.canary_name(canary))
    return _is_available(workload) and _has_model(scope, workload, outcome, canary=name)


def _is_available(deployment: Raw) -> bool:
    is_updated = workload_progress.is_rolled_out(deployment)
    return is_updated and workload_progress.count_pods(deployment) > 0


def _has_model(
    scope: ServiceScope,
    workload: Raw,
    outcome: Outcome,
    component: str = "predictor",
    canary: str | None = None,
) -> bool:
    """Return whether a workload has received the latest edit of its spec and of its runtime."""
    template, spec = get_mapping(workload, "spec", "template"), scope.get_component_spec(component)
    if canary is not None:
        spec = target.get_spec(scope.service, scope.mode, canary)
    if not promotions.has_model(template, spec):
        return False
    if "workloads" in scope.reader.settings.write:
        return bool(workload_state.get_current_status(scope, ref_of(workload), outcome.children))
    return component != "predictor" or model_identity.has_runtime(scope, template, canary)
