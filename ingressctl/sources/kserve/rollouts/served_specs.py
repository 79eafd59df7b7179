"""Remember the specs that a service has recently served, so that a return to one always lands.

The history is in `status.annotations`, which KServe keeps. It has only hashes, and ends with the
most recent entry.
"""

import msgspec

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, route_status, workload_progress
from ingressctl.sources.kserve.inferenceservice import edit_identity
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import revisions
from ingressctl.sources.kserve.inferenceservice.workloads import promotions
from ingressctl.sources.kserve.rollouts import model_identity, scopes, storage

MAX_ENTRIES = 10


class ServedSpec(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """A spec whose components were all ready, and had the shares that it asks for."""

    spec: str
    models: dict[str, str] = {}
    """The model of each component in which it had all traffic."""
    is_reverted: bool = False
    """Whether the service has since gone back to earlier models."""


def is_return(before: ServiceScope, after: ServiceScope) -> bool:
    """Return whether an edit restores a recently served spec, and none of its models is rejected.

    Files have no history, so a command names the services that Git shows to be reverted.
    """
    spec = edit_identity.identify_spec(after.service.raw)
    if spec == edit_identity.identify_spec(before.service.raw):
        return False
    is_known = any(entry.spec == spec for entry in _read(before.service.status))
    is_known = is_known or after.service.ref in after.reader.settings.reverted
    return is_known and not _has_rejected_model(before, after)


def _has_rejected_model(before: ServiceScope, after: ServiceScope) -> bool:
    progress, record = storage.read(before)
    rejected = record.add_result(progress).rejected if record else ()
    models = {rollouts.split_digest(entry.model)[0] for entry in rejected}
    own_specs = {entry.own_spec for entry in rejected}
    if not after.is_standard:  # beside KServe, the record names the models by their Revisions
        return any(
            model_identity.identify_component(after, name) in models
            or model_identity.hash_own_spec(after, name) in own_specs
            for name, _ in after.service.components
        )
    # A plan keeps its rejected canary at 0% by itself.
    canaries = () if rollouts.read_plan(after.service.raw) else after.service.canaries
    names = [canary.predictor.name or "" for canary in canaries if canary.trafficPercent]
    serving = [model_identity.identify_canary(after, name) for name in names]
    return not models.isdisjoint((model_identity.identify_component(after, "predictor"), *serving))


def list_accepted(scope: ServiceScope, component: str) -> list[str]:
    """Return the models that a new plan need not check, because they have had all traffic.

    One that was reverted is left out, unless the whole spec returns: the plan may have been added
    in order to catch it.
    """
    spec = edit_identity.identify_spec(scope.service.raw)
    entries = (
        item for item in _read(scope.service.status) if item.spec == spec or not item.is_reverted
    )
    return [entry.models[component] for entry in entries if component in entry.models]


def record(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Return the outcome whose status keeps the history, with the spec once that is served."""
    stored = get_mapping(obj, "status")
    text = get_text(stored, "annotations", route_status.SERVED_ANNOTATION)
    status = stored if outcome.status is None else outcome.status
    is_ready = conditions.get_status(status, "Ready") == "True"
    if is_ready and (entry := _describe_if_served(obj, reader)):
        text = msgspec.json.encode(_add(_read(stored), entry)).decode()
    elif outcome.status is None or not text:
        return outcome
    return replace(
        outcome, status=route_status.annotate(status, route_status.SERVED_ANNOTATION, text)
    )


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
        if entry.spec != new.spec:
            is_reverted = not has_same_models and (has_passed or entry.is_reverted)
            kept.append(replace(entry, is_reverted=is_reverted))
    return [*kept, new][-MAX_ENTRIES:]


def _describe_if_served(obj: Raw, reader: Reader) -> ServedSpec | None:
    """Return the entry for a spec that has begun to serve, or None."""
    is_kept = reader.settings.has_only_rollouts or reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    if not is_kept or is_terminating(obj):
        return None
    scope = scopes.build(obj, reader)
    if scope is None or scope.service.stopped:
        return None
    spec, history = edit_identity.identify_spec(obj), _read(scope.service.status)
    if history and history[-1].spec == spec:
        return None
    if scope.is_standard and reader.settings.has_only_rollouts:
        return None  # no rule applies to it
    shares = {name: _find_share(scope, name) for name, _ in scope.service.components}
    if None in shares.values():
        return None
    full = (name for name, share in shares.items() if share == FULL_PERCENT)
    models = {name: model_identity.identify_component(scope, name) for name in full}
    return ServedSpec(spec, {name: model for name, model in models.items() if model})


def _find_share(scope: ServiceScope, component: str) -> int | None:
    """Return the share of a component's model, or None until it serves as the spec asks."""
    obj, name = scope.service.raw, scope.service.object_name(component)
    if scope.is_standard:
        workload = scope.get_deployment(name)
        is_ready = workload_progress.is_rolled_out(workload) and workload_progress.count_pods(
            workload
        )
        share = FULL_PERCENT
    else:
        workload = scope.reader.get(scope.build_ref(KNATIVE_SERVICE, name)) or {}
        status = get_mapping(workload, "status")
        is_planned = rollouts.read_plan(obj) is not None
        share = FULL_PERCENT if is_planned else revisions.get_percent(obj, component)
        served = route_pins.sum_share(workload, get_text(status, "latestCreatedRevisionName"))
        is_ready = is_observed(workload) and conditions.get_status(status, "Ready") == "True"
        progress = rollouts.read_progress(obj)
        is_ready = is_ready and served >= share and (progress is None or progress.is_complete)
    template = get_mapping(workload, "spec", "template")
    has_model = promotions.has_model(template, scope.get_component_spec(component))
    return share if is_ready and has_model else None
