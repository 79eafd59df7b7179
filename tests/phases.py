"""Run one phase of an InferenceService's reconcile, for the cases that specify only that phase."""

from datetime import datetime

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import (
    KEEP_ALL,
    Outcome,
    unreadable,
)
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import (
    configuration,
    deployment_modes,
)
from ingressctl.sources.kserve.inferenceservice import (
    views,
)
from ingressctl.sources.kserve.inferenceservice.reconcile import fail_invalid_config
from ingressctl.sources.kserve.inferenceservice.reconcile_state import (
    StatusDraft,
)
from ingressctl.sources.kserve.inferenceservice.routing_phase import run_routing_phase
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import workload_status
from ingressctl.sources.kserve.inferenceservice.workloads import predictors
from ingressctl.sources.kserve.rollouts import target as rollout_target


def reconcile_routes(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Run only the routing phase, taking readiness and URLs from the stored status."""
    try:
        service = views.read(obj, reader)
        config = configuration.load(reader)
        deployment_mode = deployment_modes.resolve(service, reader)
        service = rollout_target.with_stored_weight(service, deployment_mode)
        draft = StatusDraft.of(service, reader)
        routing, provider = run_routing_phase(service, config, deployment_mode, {}, draft, reader)
    except FieldTypeError as error:
        return unreadable(error, KEEP_ALL)
    except configmaps.ConfigError as error:
        return fail_invalid_config(str(error), reader)
    draft.fields["deploymentMode"] = deployment_mode
    return Outcome(
        routes=routing.routes,
        provider=provider,
        status=draft.dump(),
        findings=(*deployment_modes.check_mode(service, reader), *routing.findings),
        errors=routing.errors,
        requeue_after=routing.requeue_after,
        keep=routing.keep,
        ready_condition="IngressReady",
    )


def reconcile_status(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Compute only the status from existing workloads, without building objects."""
    try:
        service = views.read(obj, reader)
        config = configuration.load(reader)
        deployment_mode = deployment_modes.resolve(service, reader)
        service = rollout_target.with_stored_weight(service, deployment_mode)
        draft = StatusDraft.of(service, reader)
        _observe(ServiceScope(service, config, deployment_mode, draft, reader))
    except FieldTypeError as error:
        return unreadable(error, KEEP_ALL)
    except configmaps.ConfigError as error:
        return fail_invalid_config(str(error), reader)
    return Outcome(status=draft.dump(), keep=KEEP_ALL)


def _observe(scope: ServiceScope) -> None:
    """Update component status from existing workloads without building any objects."""
    for name, _ in scope.service.components:
        if scope.is_standard:
            workload_status.update_standard_status(scope, name, None)
        else:
            workload_status.update_knative_status(scope, name, None)
    if scope.is_standard:
        workload_status.update_canary_statuses(scope, predictors.list_ready_canaries(scope))
    else:
        workload_status.aggregate_conditions(scope)
