"""The rules for Standard-mode edits whose workloads cannot be replaced without harm."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, uid_of
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import callers, remedies
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import workload_progress
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice import components_phase
from ingressctl.sources.kserve.inferenceservice.edit_consent import describe_service
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import port_changes
from ingressctl.sources.kserve.inferenceservice.workloads.port_changes import Pair
from ingressctl.sources.kserve.rollouts import model_identity, scopes, target

_ANY_TIME = datetime.fromtimestamp(0, UTC)


def check_rename(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report who loses requests when KServe deletes a predictor that is in use."""
    old, new = before.service.object_name("predictor"), after.service.object_name("predictor")
    if old == new or not _applies(before, after) or _hands_over(after):
        return
    is_ready = before.stored_canaries.get(after.service.spec.predictor.name or "", True)
    if _has_pods(before, old) and _is_used(before, after, old):
        is_ready = is_ready or not uid_of(before.service.raw)
        yield from find_rename_losses(before.service, after.service, after.reader, is_ready)


def find_rename_losses(
    before: InferenceService, after: InferenceService, reader: Reader, is_ready: bool = True
) -> Iterator[Finding]:
    """Report the losses of a rename. `is_ready` is about a canary that has the new name."""
    old, new = before.object_name("predictor"), after.object_name("predictor")
    if old == new or old in map(after.canary_name, after.canaries):
        return
    path, names = "spec.predictor.name", {"old": old, "new": new}
    calling = [item for item in callers.list_callers(before, old, reader) if item.kind != "mapping"]
    if not (is_ready and new in map(before.canary_name, before.canaries)):
        remedy = _suggest_rename(before, after, reader, has_callers=bool(calling))
        yield Finding.of(codes.RENAME_CAUSES_OUTAGE, after.ref, path=path, remedy=remedy, **names)
        return
    for caller in map(str, calling):  # a DomainMapping has no pods to restart
        yield Finding.of(codes.CALLER_LOSES_BACKEND, after.ref, path=path, caller=caller, **names)


def _suggest_rename(
    before: InferenceService, after: InferenceService, reader: Reader, *, has_callers: bool
) -> str:
    if not reader.settings.controller.has(Feature.CANARY_WEIGHTS):
        return "keep the predictor's name, since this release cannot move traffic to a canary first"
    if has_callers:
        return "keep the predictor's name, since a graph or another component calls its Service"
    if name := after.spec.predictor.name:
        return (
            f"add a canary named {name}, wait until it is ready, give it all traffic, and only "
            "then set spec.predictor.name; KServe allows a new name only with a new storageUri"
        )
    # A canary needs a name, so the unnamed predictor cannot start as one.
    return (
        f"keep {before.spec.predictor.name} as a canary at 100% in this edit, and remove it once "
        "the new predictor is ready"
    )


def check_ports(before: ServiceScope, after: ServiceScope) -> Iterator[Finding]:
    """Report each workload in use whose Service cannot reach both its old and its new pods."""
    if not _applies(before, after):
        return
    if describe_service(before.service.raw) == describe_service(after.service.raw):
        return  # building the workloads is the slowest part of a review
    old_pairs = _build_pairs(before)
    for name, desired in _build_pairs(after).items():
        old = old_pairs.get(name)
        if old is None or not port_changes.is_moved(desired, old):
            continue
        running = _find_running(before, name, old)
        cause = running and port_changes.explain_loss(
            desired, running, takes_steps=_hands_over(after)
        )
        if cause and _has_pods(before, name) and _is_used(before, after, name):
            remedy = suggest_port_change(after.service, name, running or old, after.reader)
            ref, code = after.service.ref, codes.PORT_CHANGE_FAILS_REQUESTS
            yield Finding.of(code, ref, path="spec", name=name, cause=cause, remedy=remedy)


def suggest_port_change(service: InferenceService, name: str, stored: Pair, reader: Reader) -> str:
    """Return the safe ways to give one of a service's workloads another port."""
    controller, ways = reader.settings.controller, list[str | remedies.Remedy]()
    is_graceful = reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    if is_graceful and controller.workloads.hands_over_traffic and port_changes.can_step(stored):
        ways.append("let any running update finish and keep the port's name")
    predictor = service.object_name("predictor")
    is_predictor = name in (predictor, *map(service.canary_name, service.canaries))
    is_called = any(callers.list_callers(service, predictor, reader))
    if is_predictor and (controller.workloads.hands_over_traffic or not is_called):
        ways.append(remedies.MOVE_PORT_TO_CANARY)
    otherwise = "keep the port, or create a second service with the new one and move the clients"
    return remedies.offer(controller, *ways, otherwise=otherwise)


def _find_running(before: ServiceScope, name: str, predicted: Pair) -> Pair | None:
    """Return a workload's stored objects, or None if the edit may return to its old pods' port."""
    service = before.reader.get(before.build_ref(SERVICE, name))
    deployment = before.get_deployment(name)
    if not (service and uid_of(deployment)):
        return predicted
    stored = Pair(service, deployment)
    if workload_progress.is_rolled_out(deployment):
        return None if port_changes.is_moved(stored, predicted) else stored
    # KServe moves the Service at once, so nothing shows at which port the old pods listen.
    is_known = _hands_over(before) and port_changes.targets_template(stored)
    return stored if is_known else None


def _build_pairs(scope: ServiceScope) -> dict[str, Pair]:
    """Return the Service and the Deployment that each component and canary gets, by name."""
    settings = scope.reader.settings
    if not settings.controller.workloads.obeys_flags:
        settings = settings.with_setup("kserve")
    settings = replace(settings, write=settings.write | {"workloads"})
    reader = Reader(scope.reader.snapshot, settings, providers=scope.reader.providers)
    trial = scopes.build(scope.service.raw, reader)
    children = components_phase.reconcile(trial, _ANY_TIME).children if trial else ()
    services: dict[str, Raw] = {
        child.ref.name: child.body for child in children if child.ref.group_kind == SERVICE
    }
    return {
        child.ref.name: Pair(services[child.ref.name], child.body)
        for child in children
        if child.ref.group_kind == DEPLOYMENT and child.ref.name in services
    }


def _applies(before: ServiceScope, after: ServiceScope) -> bool:
    """Whoever turns the switch off has asked for KServe's way to replace workloads."""
    is_running = not (before.service.stopped or after.service.stopped)
    return after.is_standard and is_running and after.reader.is_enabled(Switch.GRACEFUL_PROMOTION)


def _hands_over(scope: ServiceScope) -> bool:
    return scope.reader.settings.controller.workloads.hands_over_traffic


def _has_pods(scope: ServiceScope, name: str) -> bool:
    """A workload that serves nothing can lose nothing, and the edit may be its repair."""
    deployment = scope.get_deployment(name)
    return not uid_of(deployment) or workload_progress.count_pods(deployment) > 0


def _is_used(before: ServiceScope, after: ServiceScope, name: str) -> bool:
    """Return whether a workload of the stored service gets requests during the edit."""
    old, new = _compute_shares(before, after)
    if name not in old or any(callers.list_callers(before.service, name, before.reader)):
        return True  # a transformer or an explainer, or a backend that one of them calls
    if name == before.service.object_name("predictor"):
        return bool(old[name] or new[after.service.object_name("predictor")])
    return bool(new.get(name))  # a canary that is withdrawn may be edited freely


def _compute_shares(
    before: ServiceScope, after: ServiceScope
) -> tuple[dict[str, int], dict[str, int]]:
    """Return the percentages of the predictor and the canaries, before and just after an edit."""
    old, new = before.service, after.service
    progress = rollouts.read_progress(old.raw)
    if progress and rollouts.read_plan(old.raw):
        old = target.with_weight(old, before.mode, progress.canary, progress.share)
    if progress and rollouts.read_plan(new.raw):
        models = {
            model_identity.identify_canary(scope, progress.canary)
            for scope in (before, after)
            if target.get_spec(scope.service, scope.mode, progress.canary)
        }
        share = progress.share if len(models) == 1 else 0  # a new model starts without traffic
        new = target.with_weight(new, after.mode, progress.canary, share)
    return _map_shares(old), _map_shares(new)


def _map_shares(service: InferenceService) -> dict[str, int]:
    shares = {service.canary_name(canary): canary.trafficPercent for canary in service.canaries}
    return {**shares, service.object_name("predictor"): FULL_PERCENT - sum(shares.values())}
