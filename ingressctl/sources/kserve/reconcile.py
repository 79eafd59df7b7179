"""The story of one InferenceService: configuration, mode, components, routes, status."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime

from ingressctl.api import configchecks, configmaps
from ingressctl.api.admission import Refusal
from ingressctl.api.inferenceservices import InferenceService, ViewFault
from ingressctl.api.refs import Raw, Ref, uid_of
from ingressctl.core import findings, passes
from ingressctl.core.kserve import claiming, configuration, initial_scale, mode, visibility
from ingressctl.core.outcome import Fault, Keep, Outcome, unreadable
from ingressctl.core.pausing import is_paused
from ingressctl.core.values import replace
from ingressctl.core.world import Reads
from ingressctl.sources.kserve import (
    knative,
    last_applied,
    rejection,
    standard,
    stop,
    summary,
    validation,
    views,
)
from ingressctl.sources.kserve.components import handover, phase, stopping
from ingressctl.sources.kserve.components.made import Made
from ingressctl.sources.kserve.components.scope import Scope
from ingressctl.sources.kserve.draft import Context, Draft, Routing

KNATIVE_SERVICE = ("serving.knative.dev", "Service")
DISABLE_AUTO_UPDATE = "serving.kserve.io/disable-auto-update"


def reconcile(obj: Raw, *, reads: Reads, now: datetime) -> Outcome:
    """All that follows from one InferenceService (spec/kserve-ingress.md 3)."""
    try:
        service = views.of(obj, reads.world)
        config = configuration.load(reads)
        resolved = mode.resolve(service, config, reads)
        if is_left_alone(service, config, reads):
            return _left_alone(service, config, resolved, reads)
        if resolved == "ModelMesh" and service.spec.transformer is None:
            return _only_mode(service, reads)
        if errors := validation.find_errors(service, resolved, reads):
            return _reject_spec(service, errors, config, resolved, reads)
        if resolved == "Knative" and KNATIVE_SERVICE in reads.settings.absent:
            return rejection.reject_knative_mode(service, reads)
        draft = Draft.of(service, reads)
        draft.conditions.initialise()
        draft.fields["deploymentMode"] = resolved
        rejection.clear(draft.conditions)
        if resolved == "Knative" and not initial_scale.holds(service, reads):
            service = service.without_annotation(initial_scale.ANNOTATION)
        scope = Scope(service, config, resolved, draft, reads)
        return _outcome(scope, _components(scope, now))
    except ViewFault as fault:
        return rejection.reject_malformed(obj, fault, reads)
    except configmaps.ConfigFault as fault:
        return _misconfigured(str(fault), _stays(obj, reads), reads)


def reconcile_routes(obj: Raw, *, reads: Reads, now: datetime) -> Outcome:
    """Only the routing step: readiness and URLs are taken from the stored status."""
    try:
        service = views.of(obj, reads.world)
        config = configuration.load(reads)
        resolved = mode.resolve(service, config, reads)
        draft = Draft.of(service, reads)
        routing, provider = route(service, config, resolved, {}, draft, reads)
    except ViewFault as fault:
        return unreadable(fault, _stays(obj, reads))
    except configmaps.ConfigFault as fault:
        return _misconfigured(str(fault), _stays(obj, reads), reads)
    draft.fields["deploymentMode"] = resolved
    return Outcome(
        routes=routing.routes,
        provider=provider,
        status=draft.dump(),
        findings=(*mode.findings(service, config), *routing.findings),
        faults=routing.faults,
        again=routing.again,
        keep=routing.keep,
        answers_for="IngressReady",
    )


def reconcile_status(obj: Raw, *, reads: Reads, now: datetime) -> Outcome:
    """Only the status that follows from the workloads that exist; nothing is made."""
    try:
        service = views.of(obj, reads.world)
        config = configuration.load(reads)
        resolved = mode.resolve(service, config, reads)
        draft = Draft.of(service, reads)
        phase.observe(Scope(service, config, resolved, draft, reads))
    except ViewFault as fault:
        return unreadable(fault, _stays(obj, reads))
    except configmaps.ConfigFault as fault:
        return _misconfigured(str(fault), _stays(obj, reads), reads)
    return Outcome(status=draft.dump(), keep=Keep(everything=True))


def route(
    service: InferenceService,
    config: configuration.Config,
    resolved: str,
    labels: Mapping[str, str],
    draft: Draft,
    reads: Reads,
    made: Iterable[Raw] = (),
) -> tuple[Routing, str]:
    """The routing step, to which `made` Services count as there, and the provider it is for.

    Raises configmaps.ConfigFault.
    """
    ingress = configuration.ingress(reads)
    provider = mode.provider(resolved, ingress, reads)
    if not provider:
        return _unrouted(f"unsupported deployment mode for ingress: {resolved}")
    if lacking := mode.not_followed(provider, reads):
        return _unrouted(lacking)
    context = Context(service, config, ingress, provider, labels, draft, reads.over(made))
    if service.stopped:
        return stop.reconcile_routes(context, resolved), provider
    step = standard if resolved == "Standard" else knative
    routing = _passed(step.reconcile_routes(context), context)
    if not reads.differs("Q7"):
        routing = replace(routing, keep=Keep(everything=True))
    return routing, provider


def _unrouted(text: str) -> tuple[Routing, str]:
    """Nobody can make the routes: those that are there stay."""
    return Routing(keep=Keep(everything=True), faults=(Fault(text, "routes"),)), ""


def _passed(routing: Routing, context: Context) -> Routing:
    """The routing after the passes; a host that somebody else holds is told in the status."""
    routes, found = passes.apply(routing.routes, context.reads)
    if not found:
        return routing
    lost = [finding for finding in found if finding.code == passes.ownership.CODE]
    if lost:
        context.draft.fields.pop("url", None)
        message = "; ".join(findings.message(finding) for finding in lost)
        context.draft.conditions.set("IngressReady", "False", "HostInUse", message)
    return replace(routing, routes=routes, findings=(*routing.findings, *found))


def is_left_alone(service: InferenceService, config: configuration.Config, reads: Reads) -> bool:
    """A service that is being deleted (owner references take its objects), or one that is
    ready and asked not to be updated, unless it has yet to become private (Q7)."""
    if service.meta.deletionTimestamp is not None:
        return True
    if DISABLE_AUTO_UPDATE in config.disallowed_annotations:
        return False
    if service.annotations.get(DISABLE_AUTO_UPDATE) != "true":
        return False
    if _stays(service.raw, reads).hidden and claiming.tells_public_url(service.raw, reads):
        return False
    conditions = service.status.get("conditions") or ()
    return any(item.get("type") == "Ready" and item.get("status") == "True" for item in conditions)


def _left_alone(
    service: InferenceService, config: configuration.Config, resolved: str, reads: Reads
) -> Outcome:
    """What there is stays. Routes without objects are not there after a restart: for that case
    they are made from the stored status."""
    keep = replace(_stays(service.raw, reads), frozen=True)
    try:
        name = mode.provider(resolved, configuration.ingress(reads), reads)
    except configmaps.ConfigFault:
        return Outcome(keep=keep)
    if name not in reads.providers or reads.providers[name].kinds:
        return Outcome(keep=keep)
    draft = Draft.of(service, reads)
    draft.leaving = handover.as_stored(Scope(service, config, resolved, draft, reads))
    routing, _ = route(service, config, resolved, {}, draft, reads)
    return Outcome(routes=routing.routes, provider=name, keep=keep)


def _reject_spec(
    service: InferenceService,
    errors: tuple[Refusal, ...],
    config: configuration.Config,
    resolved: str,
    reads: Reads,
) -> Outcome:
    """Keep the last good objects, and recover routes that are not stored as objects."""
    outcome = rejection.reject_spec(service, errors, reads)
    applied = last_applied.reconstruct(service, reads)
    if applied is None:
        return outcome
    recovered = _left_alone(applied, config, resolved, reads)
    keep = replace(outcome.keep, frozen=True)
    return replace(outcome, routes=recovered.routes, provider=recovered.provider, keep=keep)


def _components(scope: Scope, now: datetime) -> Made:
    """The components phase, and the condition that tells whether the service is stopped."""
    stopped = scope.service.stopped
    made = stopping.reconcile(scope) if stopped else phase.reconcile(scope, now)
    if not made.faults:
        scope.draft.conditions.set("Stopped", "True" if stopped else "False")
    return made


def _outcome(scope: Scope, made: Made) -> Outcome:
    """Routes over the wanted component Services, and the whole status."""
    routing, provider = _routing(scope, made)
    status = scope.draft.dump() if made.writes_status else None
    return Outcome(
        children=tuple(made.children),
        gone=made.gone,
        serving=made.serving,
        routes=routing.routes,
        provider=provider,
        status=status,
        events=(*made.events, *summary.events(scope.service, scope.draft.conditions)),
        findings=(
            *mode.findings(scope.service, scope.config),
            *made.findings,
            *routing.findings,
        ),
        faults=(*made.faults, *routing.faults),
        again=routing.again,
        keep=replace(routing.keep, hidden=_hidden(scope)),
        answers_for="IngressReady",
    )


def _routing(scope: Scope, made: Made) -> tuple[Routing, str]:
    """After a component's fault, or while one is waited for, routes stay as they are."""
    if made.faults or made.again is not None:
        return Routing(keep=Keep(everything=True), again=made.again), ""
    seen = _seen_services(scope, made)
    return route(
        scope.service, scope.config, scope.mode, made.labels, scope.draft, scope.reads, seen
    )


def _hidden(scope: Scope) -> bool:
    """Whether the service asked to be private: then nothing may show it outside, whatever
    fails and whatever is waited for (Q7)."""
    return scope.reads.differs("Q7") and visibility.labelled_local(
        scope.service, scope.mode, scope.reads
    )


def _seen_services(scope: Scope, made: Made) -> list[Raw]:
    """The component Services as routing is to see them: the wanted ones, but an existing
    one that is not ours to write as it is."""
    owner = scope.service.owner
    ours = "workloads" in scope.reads.settings.write
    seen = []
    for ref, body in made.services():
        stored = scope.reads.get(ref)
        if stored is None or (ours and owner.controls(stored) and _is_written_first(stored, scope)):
            seen.append(body)
    return seen


def _is_written_first(stored: Raw, scope: Scope) -> bool:
    """Whether an update of this Service is stored before the routes that depend on it.

    Routes served over xDS take effect before any write, so they must follow the stored ports.
    """
    name = mode.provider(scope.mode, scope.ingress(), scope.reads)
    provider = scope.reads.providers.get(name)
    is_xds = provider is not None and not provider.kinds
    return not (is_paused(stored) or (is_xds and uid_of(stored)))


def _only_mode(service: InferenceService, reads: Reads) -> Outcome:
    """ModelMesh without a transformer: another controller serves it."""
    draft = Draft.of(service, reads)
    draft.fields["deploymentMode"] = "ModelMesh"
    return Outcome(status=draft.dump(), keep=_stays(service.raw, reads))


def _stays(obj: Raw, reads: Reads) -> Keep:
    return visibility.stays(obj, hides=reads.differs("Q7"))


def _misconfigured(text: str, keep: Keep, reads: Reads) -> Outcome:
    """No pass goes on; what is told is every fault of the ConfigMap, where it stands."""
    place = Ref("", "ConfigMap", reads.settings.config_namespace, configuration.NAME)
    data = (reads.get(place) or {}).get("data") or {}
    told = tuple(
        configuration.refused(place, fault)
        for fault in configchecks.faults(data, gateway_optional=reads.differs("Q28"))
    )
    return Outcome(
        findings=told,
        faults=(Fault(text, "config"),),
        keep=keep,
    )
