"""Take the traffic from a withdrawn canary although the rest of the spec cannot be applied.

A service that is invalid or lacks its runtime keeps its routes and workloads. An abort is urgent,
though, and needs neither a valid spec nor new pods. So a canary's share still falls as far as the
manifest says. It never rises.
"""

from ingressctl.api import limits
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import Canary, Component, InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, version_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import control_annotations
from ingressctl.core.calls import backends
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.results.outcome import KEEP_ALL, Outcome, Patch
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.inferenceservice import last_applied
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import (
    canary_updates,
    kserve_backends,
    promotions,
)
from ingressctl.sources.kserve.rollouts import target as rollout_target


def take_traffic(service: InferenceService, outcome: Outcome, reader: Reader) -> Outcome:
    """Add the lowered weights to the outcome of a failed reconcile. Raises ConfigError."""
    if not reader.is_enabled(Switch.UPDATE_UNREADY_WEIGHTS) or limits.find_violation(service.raw):
        return outcome
    if service.stopped or outcome.status is None:
        return outcome
    mode = service.recorded_mode
    if rollouts.PLAN_ANNOTATION in service.annotations:
        service = rollout_target.with_stored_weight(service, mode)
    draft = StatusDraft.of(service, reader)
    scope = ServiceScope(service, configuration.load(reader), mode, draft, reader)
    if scope.is_standard and not outcome.routes:
        return _rebuild_routes(scope, outcome)
    if mode == "Knative" and reader.settings.manages_workloads:
        return _patch_knative_services(scope, outcome)
    return outcome


def _rebuild_routes(scope: ServiceScope, outcome: Outcome) -> Outcome:
    """Route a Standard-mode service as it was last applied, but with lower canary weights."""
    service, reader = scope.service, scope.reader
    stable = kserve_backends.find_routed_predictor(scope) if scope.stored_canaries else ""
    if not stable or not workload_progress.count_pods(scope.get_deployment(stable)):
        return outcome

    stored = list_items(service.status, "canaryStatuses")
    lowered = {item["name"]: _lower_status(scope, item, stable) for item in stored}
    if not any(_is_above(scope, item, lowered[item["name"]]) for item in stored):
        return outcome

    stable_name = backends.get_variant(service.raw, stable)
    canaries = [item for name, item in lowered.items() if name != stable_name]
    status = {**service.status, "canaryStatuses": canaries}
    applied = last_applied.reconstruct(
        service.with_raw({**service.raw, "status": status}), reader, stable_name
    )
    if applied is None:
        return outcome
    routes, provider = last_applied.build_routes(applied, scope.mode, reader)
    if not routes:
        return outcome
    reported = {**(outcome.status or {}), "canaryStatuses": list(lowered.values())}
    return replace(outcome, routes=routes, provider=provider, status=reported, keep=KEEP_ALL)


def _lower_status(scope: ServiceScope, status: Raw, stable: str) -> Raw:
    """Return a canary's stored status, with at most the share that the manifest leaves it."""
    service, name = scope.service, status["name"]
    for canary in service.canaries:
        if canary.predictor.name != name:
            continue
        if canary.trafficPercent < 0 or control_annotations.is_external(service.raw):
            return status
        percent = min(status.get("trafficPercent") or 0, canary.trafficPercent)
        return {**status, "trafficPercent": percent}

    deployments = (scope.get_deployment(item) for item in (_get_name(scope, status), stable))
    templates = [get_mapping(deployment, "spec", "template") for deployment in deployments]
    if name == service.spec.predictor.name or _is_promoted(scope, "predictor", *templates):
        return status
    return {**status, "trafficPercent": 0, "ready": False}


def _is_above(scope: ServiceScope, stored: Raw, lowered: Raw) -> bool:
    """Return whether the status or the routes give a canary more. Either write may have failed."""
    if control_annotations.is_external(scope.service.raw) and lowered.get("ready"):
        return False
    routed = canary_updates.get_current_weight(scope, Canary(0, Component(name=stored["name"])))
    return stored != lowered or routed > (lowered.get("trafficPercent") or 0)


def _patch_knative_services(scope: ServiceScope, outcome: Outcome) -> Outcome:
    """Patch only the traffic split of each Knative Service that could not be built."""
    service, built = scope.service, {child.ref for child in outcome.children}
    patches = []
    for component, _ in service.components:
        ref = scope.build_ref(KNATIVE_SERVICE, service.object_name(component))
        stored = scope.reader.get(ref)
        if ref in built or stored is None or not service.owner.controls(stored):
            continue
        if traffic := _lower_split(scope, component, stored):
            patches.append(Patch(ref, {"spec": {"traffic": traffic}}, version=version_of(stored)))
    return replace(outcome, patches=(*outcome.patches, *patches))


def _lower_split(scope: ServiceScope, component: str, stored: Raw) -> list[Raw]:
    """Return the traffic block with a lower share for the latest revision, or [] to leave it."""
    targets = list_items(stored.get("spec"), "traffic")
    if len(targets) < 2 or not (targets[1].get("revisionName") and targets[1].get("percent")):
        return []
    latest, stable, *removed_tags = targets
    canary_template = get_mapping(stored, "spec", "template")
    revision = scope.reader.get(scope.build_ref(KNATIVE_REVISION, stable["revisionName"]))

    percent = dict(scope.service.components)[component].canaryTrafficPercent
    if percent is None:
        # The manifest either promotes the canary or reverts it.
        is_promoted = _is_promoted(scope, component, canary_template, revision or {})
        percent = FULL_PERCENT if is_promoted else 0
    elif rollouts.PLAN_ANNOTATION in scope.service.annotations:
        # The percentage is the rollout's, which ends when the manifest names another model.
        spec = scope.get_component_spec(component)
        percent = percent if promotions.has_model(canary_template, spec) else 0
    if not 0 <= percent < (latest.get("percent") or 0):
        return []
    return [
        {**latest, "percent": percent},
        {**stable, "percent": FULL_PERCENT - percent},
        *removed_tags,
    ]


def _is_promoted(scope: ServiceScope, component: str, canary: Raw, stable: Raw) -> bool:
    """Return whether the manifest names the model of the canary's template, not the stable one."""
    spec = scope.get_component_spec(component)
    return promotions.has_model(canary, spec) and not promotions.has_model(stable, spec)


def _get_name(scope: ServiceScope, status: Raw) -> str:
    return scope.service.build_predictor_name(status["name"])
