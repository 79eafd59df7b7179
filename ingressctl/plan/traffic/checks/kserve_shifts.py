"""Report the shifts of traffic that go wrong on the way, because KServe waits for nothing."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import configmaps, inferenceservices, rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Ref, controller_ref
from ingressctl.core import finding_facts
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.plan.traffic.served_models import ServedModels


def check(
    changes: Iterable[TrafficChange], models: ServedModels, after: Reader
) -> tuple[Finding, ...]:
    """Return the findings for InferenceServices, once for each backend."""
    if after.settings.controller.workloads.hands_over_traffic:
        return ()
    found: dict[tuple[str, Ref, object], Finding] = {}
    for change in changes:
        obj = after.get(change.owner)
        if obj is None or change.owner.group_kind != inferenceservices.KIND:
            continue
        if change.kind not in ("weight", "backend", "lost"):
            continue
        if get_text(obj, "status", "deploymentMode") in ("Standard", "RawDeployment"):
            findings = _check_shift(change, InferenceService(obj), models, after)
        else:
            findings = _check_tag(change, after)
        for finding in findings:
            key = (finding.code, change.owner, finding_facts.SHIFTED_BACKEND.read(finding))
            found.setdefault(key, finding)
    return tuple(found.values())


def check_modes(before: Simulation, after: Simulation, settings: Settings) -> Iterator[Finding]:
    """Report the running services that an old release of KServe moves to the other mode."""
    if settings.controller.has(Feature.RECORDED_MODE):
        return
    old = _map_modes(before)
    for ref, mode in _map_modes(after).items():
        if old.get(ref, mode) != mode:
            yield Finding.of(codes.RUNNING_SERVICE_CHANGES_MODE, ref, old=old[ref], new=mode)


def _map_modes(simulation: Simulation) -> dict[Ref, str]:
    """Return each service's mode, under the name that the old releases accept."""
    return {
        step.ref: configmaps.OLD_MODE_NAMES.get(mode, mode)
        for step in simulation.steps
        if step.ref.group_kind == inferenceservices.KIND
        and (mode := get_text(step.outcome.status, "deploymentMode"))
    }


def _check_tag(change: TrafficChange, after: Reader) -> Iterator[Finding]:
    """Report a header rule of ingressctl's that is removed together with the tag `prev`."""
    old, new, tag = change.before, change.after, inferenceservices.PREVIOUS_TAG
    if not (after.settings.controller.follows_workloads and old):
        return
    is_own_rule = controller_ref(after.get(old.rule.source) or {}) == change.owner
    if is_own_rule and (new is None or tag not in new.match):
        for header in change.list_matched_headers(tag):
            yield Finding.of(codes.TAG_DROPPED_BEFORE_ROUTE, change.owner, header=header, tag=tag)


def _check_shift(
    change: TrafficChange, service: InferenceService, models: ServedModels, after: Reader
) -> Iterator[Finding]:
    if change.before is None or change.after is None or change.kind == "lost":
        return
    predictor = f"{service.name}-predictor"
    is_tag_host = f"stable-{predictor}" in change.host or f"{predictor}-stable" in change.host
    if is_tag_host or (change.request and change.request.headers):  # a tag has no share
        return
    old_shares, new_shares = dict(change.before.backends), dict(change.after.backends)
    served = models.compare(change)
    # If no running backend remains, the outage is much longer, and has a finding of its own.
    has_remaining_backend = any(served[name].old for name in new_shares.keys() & served.keys())
    is_beside = after.settings.controller.follows_workloads
    for name, backend in (*change.before.targets, *change.after.targets):
        target = backend.target
        if not isinstance(target, Service) or target.namespace != service.namespace:
            continue
        old, new = old_shares.get(name, 0), new_shares.get(name, 0)
        is_deleted = not after.exists(target.ref)
        if old and is_deleted and has_remaining_backend:
            yield Finding.of(
                codes.BACKEND_DELETED_BEFORE_ROUTE,
                service.ref,
                backend=target.name,
                percent=f"{old:g}",
                remedy=_suggest_draining(target.name, after),
            )
        model = served.get(name)
        if not (model and model.old and model.old != model.new):
            continue
        # Beside KServe, ingressctl holds a canary's share back until its pods are replaced.
        is_held = is_beside and target.name != service.object_name("predictor")
        if is_held and old and not new and model.new and rollouts.read_compare(service.raw):
            yield Finding.of(
                codes.MODEL_MAY_SKIP_COMPARISON,
                service.ref,
                backend=target.name,
                model=model.new,
                percent=f"{old:g}",
                remedy=_suggest_draining(target.name, after),
            )
        elif new > old and not is_held:
            yield Finding.of(
                codes.OLD_MODEL_GAINS_TRAFFIC,
                service.ref,
                name=service.name,
                namespace=service.namespace,
                backend=target.name,
                model=model.old,
                old=f"{old:g}",
                new=f"{new:g}",
            )


def _suggest_draining(backend: str, after: Reader) -> str:
    if not after.settings.controller.has(Feature.CANARY_WEIGHTS):
        return "keep the predictor's name, and copy the new model to spec.predictor instead"
    return (
        f"first change trafficPercent so that {backend} gets no traffic, and remove it in a second "
        "edit"
    )
