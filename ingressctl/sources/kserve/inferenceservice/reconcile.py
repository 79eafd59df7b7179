"""Reconcile an InferenceService: configuration, mode, components, routes, status.

This is the `build` stage for that kind. A valid service goes through the components phase, which
builds its workloads, and then through the routing phase. A rollout runs both with its own weights.

KServe's annotation `serving.kserve.io/disable-auto-update` keeps a service's routes and hosts as
they are, like a pause. If such a service is labeled cluster-local, the annotation is ignored once,
and the whole service is reconciled.
"""

from datetime import datetime
from typing import TYPE_CHECKING

from ingressctl.api.kserve import held_canaries, kserve_controller, modes, rollouts
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import FieldTypeError, InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating, uid_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import (
    FREEZE,
    KEEP_ALL,
    Outcome,
    ReconcileFailure,
)
from ingressctl.core.results.shared_objects import Finalizers
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.common import (
    claim_priority,
    configuration,
    deployment_modes,
    initial_scale,
    knative_exposure,
    private_hosts,
    release_gaps,
)
from ingressctl.sources.kserve.inferenceservice import (
    components_phase,
    readiness,
    rejection,
    stopping,
    validation,
    views,
    withdrawn_canaries,
)
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.reconcile_state import (
    RoutingResult,
    StatusDraft,
)
from ingressctl.sources.kserve.inferenceservice.routing_phase import run_routing_phase
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.inferenceservice.workloads.callers import bypassed_canaries
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import held_handover

if TYPE_CHECKING:
    from ingressctl.sources.kserve.rollouts import phase as rollout_phase
    from ingressctl.sources.kserve.rollouts import served_specs
    from ingressctl.sources.kserve.rollouts.pinned_routes import phase as kserve_rollout_phase
else:
    kserve_rollout_phase = DeferredModule("ingressctl.sources.kserve.rollouts.pinned_routes.phase")
    rollout_phase = DeferredModule("ingressctl.sources.kserve.rollouts.phase")
    served_specs = DeferredModule("ingressctl.sources.kserve.rollouts.served_specs")


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the desired workloads, routes and status of an InferenceService."""
    settings = reader.settings
    if settings.has_only_rollouts:
        outcome = build_alias(obj, reader=reader, now=now)
    else:
        outcome = _add_records(obj, _validate_and_build(obj, reader, now), reader)
    if settings.controller.drives_revisions and rollouts.has_plan_or_state(obj):
        outcome = kserve_rollout_phase.reconcile(obj, outcome, reader, now)
    if not reader.snapshot.is_live:
        return outcome
    outcome = held_handover.release(obj, outcome, reader, now)
    return served_specs.record(held_canaries.strip(obj), outcome, reader)


def build_alias(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return only the alias of a service that has callers for it. The status stays KServe's."""
    if not (reader.providers and _needs_alias(obj, reader)):
        return Outcome(keep=KEEP_ALL)
    outcome = _validate_and_build(obj, reader, now)
    children = tuple(child for child in outcome.children if child.part == "routes")
    events = bypassed_canaries.build_events(outcome.status or {})
    return replace(outcome, children=children, status=None, events=events, findings=())


def _needs_alias(obj: Raw, reader: Reader) -> bool:
    try:
        service = views.read(obj, reader)
        mode = deployment_modes.resolve(service, reader)
    except FieldTypeError, configmaps.ConfigError:
        return False
    return mode == "Standard" and in_cluster.may_be_called(service, reader)


def _add_records(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Add what a service reports and stores even if its spec is rejected."""
    outcome = _record_generation(obj, outcome, reader)
    outcome = knative_exposure.report(obj, outcome, reader)
    outcome = private_hosts.record_tags(obj, outcome, reader)
    if reader.settings.manages_workloads and is_terminating(obj):
        return replace(outcome, finalizers=Finalizers(remove=(kserve_controller.FINALIZER,)))
    return outcome


def _record_generation(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Report the service's own generation. KServe copies a workload's, which scaling changes."""
    generation, status = obj["metadata"].get("generation"), outcome.status
    if not generation or status is None or reader.settings.controller.shares_status:
        return outcome
    if status.get("observedGeneration") == generation:
        return outcome
    if conditions.get_status(status, stopping.CONDITION) == "True":
        return outcome  # stopping clears the status, as in KServe
    return replace(outcome, status={**status, "observedGeneration": generation})


def _validate_and_build(obj: Raw, reader: Reader, now: datetime) -> Outcome:
    try:
        service = views.read(obj, reader)
        config = configuration.load(reader)
        deployment_mode = deployment_modes.resolve(service, reader)
        if should_skip_update(service, config, reader):
            return Outcome(keep=FREEZE)
        if deployment_mode == "ModelMesh" and service.spec.transformer is None:
            return _record_modelmesh_mode(service, reader)
        if errors := validation.find_errors(service, deployment_mode, reader):
            outcome = replace(rejection.reject_spec(service, errors, reader), keep=FREEZE)
            return withdrawn_canaries.take_traffic(service, outcome, reader)
        if deployment_mode == "Knative" and KNATIVE_SERVICE in reader.settings.absent:
            return rejection.reject_knative_mode(service, reader)
        draft = StatusDraft.of(service, reader)
        draft.conditions.initialise()
        draft.fields[modes.STATUS_FIELD] = deployment_mode
        rejection.clear(draft.conditions)
        if deployment_mode == "Knative" and not initial_scale.is_valid(service, reader):
            service = service.without_annotation(initial_scale.ANNOTATION)
        scope = ServiceScope(service, config, deployment_mode, draft, reader)
        if deployment_mode == "Knative":
            restored_revisions.recover(scope)
        outcome = _run_phases(scope, now)
        if outcome.errors:
            outcome = withdrawn_canaries.take_traffic(service, outcome, reader)
        return release_gaps.add_findings(outcome, obj, deployment_mode, reader)
    except FieldTypeError as error:
        return rejection.reject_malformed(obj, error, reader)
    except configmaps.ConfigError as error:
        return fail_invalid_config(str(error), reader)


def _run_phases(scope: ServiceScope, now: datetime) -> Outcome:
    def build(weighted: ServiceScope) -> Outcome:
        return _build_outcome(weighted, _reconcile_components(weighted, now))

    is_rolled_out = rollouts.has_plan_or_state(scope.service.raw) or _has_weights_to_size(scope)
    if scope.reader.settings.has_only_rollouts or not is_rolled_out:
        return build(scope)
    return rollout_phase.reconcile(replace(scope, now=now), build)


def _has_weights_to_size(scope: ServiceScope) -> bool:
    """Return whether the controller must size pods for a canary weight in the spec.

    A preview need not, because it shows the end of a change, in which each canary has its weight.
    """
    service, reader = scope.service, scope.reader
    if not (reader.snapshot.is_live and "workloads" in reader.settings.write):
        return False
    has_percent = service.spec.predictor.canaryTrafficPercent is not None
    return bool(has_percent or service.canaries or scope.stored_canaries)


def should_skip_update(
    service: InferenceService, config: configuration.KServeConfig, reader: Reader
) -> bool:
    """Return whether the service's objects must be left unchanged.

    This applies while it is being deleted (garbage collection removes its objects), and when it is
    ready with auto-update disabled, unless it still has to become cluster-local.
    """
    if service.meta.deletionTimestamp is not None:
        return True
    if DISABLE_AUTO_UPDATE in config.disallowed_annotations:
        return False
    if service.annotations.get(DISABLE_AUTO_UPDATE) != "true":
        return False
    if not reader.settings.controller.has(Feature.OPTIONAL_AUTO_UPDATE):
        return False
    if cluster_local.is_enforced(service.raw, reader) and claim_priority.has_public_url(
        service.raw, reader
    ):
        return False
    return conditions.get_status(service.status, "Ready") == "True"


def _reconcile_components(scope: ServiceScope, now: datetime) -> ComponentsResult:
    """Run the components phase and set the Stopped condition."""
    stopped = scope.service.stopped
    components = (
        stopping.reconcile_workloads(scope) if stopped else components_phase.reconcile(scope, now)
    )
    if not components.errors:
        scope.draft.conditions.set("Stopped", "True" if stopped else "False")
    return components


def _build_outcome(scope: ServiceScope, components: ComponentsResult) -> Outcome:
    """Run the routing phase and combine its result with the components'."""
    routing, provider = _route_components(scope, components)
    status = scope.draft.dump() if components.writes_status else None
    return Outcome(
        children=(*components.children, *routing.children),
        deletes=components.deletes,
        patches=(*components.patches, *routing.patches),
        serving=components.serving,
        routes=routing.routes,
        provider=provider,
        alias_provider=routing.alias_provider,
        alias_probe=routing.alias_probe,
        status=status,
        events=(
            *components.events,
            *readiness.build_events(scope.service, scope.draft.conditions),
        ),
        findings=(
            *deployment_modes.check_mode(scope.service, scope.reader),
            *components.findings,
            *routing.findings,
        ),
        errors=(*components.errors, *routing.errors),
        requeue_after=routing.requeue_after,
        keep=routing.keep,
        ready_condition="IngressReady",
        gateway_wait=scope.draft.gateway_wait,
    )


def _route_components(
    scope: ServiceScope, components: ComponentsResult
) -> tuple[RoutingResult, str]:
    """Build routes, or keep the existing ones if the components phase did not finish."""
    if components.errors or components.requeue_after is not None:
        return RoutingResult(keep=KEEP_ALL, requeue_after=components.requeue_after), ""
    services = _list_services_to_overlay(scope, components)
    return run_routing_phase(
        scope.service,
        scope.config,
        scope.mode,
        components.labels,
        scope.draft,
        scope.reader,
        services,
    )


def _list_services_to_overlay(scope: ServiceScope, components: ComponentsResult) -> list[Raw]:
    """Return the desired Services, except existing ones that ingressctl will not update."""
    owner = scope.service.owner
    manages_workloads = "workloads" in scope.reader.settings.write
    services = []
    for ref, body in components.list_services():
        stored = scope.reader.get(ref)
        if stored is None or (
            manages_workloads and owner.controls(stored) and _is_written_first(stored, scope)
        ):
            services.append(body)
    return services


def _is_written_first(stored: Raw, scope: ServiceScope) -> bool:
    """Return whether an update of this Service is stored before the routes that depend on it.

    Routes served over xDS take effect before any write, so they must follow the stored ports.
    """
    name = deployment_modes.select_provider(scope.mode, scope.load_ingress(), scope.reader)
    provider = scope.reader.providers.get(name)
    is_xds = provider is not None and not provider.kinds
    return not (is_paused(stored) or (is_xds and uid_of(stored)))


def _record_modelmesh_mode(service: InferenceService, reader: Reader) -> Outcome:
    """Record only the mode. ModelMesh's controller handles services with no transformer."""
    draft = StatusDraft.of(service, reader)
    draft.fields[modes.STATUS_FIELD] = "ModelMesh"
    return Outcome(status=draft.dump(), keep=KEEP_ALL)


def fail_invalid_config(text: str, reader: Reader) -> Outcome:
    """Return a failed outcome with a finding for each invalid ConfigMap key."""
    found = configuration.check_keys(reader, graphs=False)
    return Outcome(findings=found, errors=(ReconcileFailure(text, "config"),), keep=KEEP_ALL)
