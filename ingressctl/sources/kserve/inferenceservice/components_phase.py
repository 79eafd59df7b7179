"""The components phase: build each component's workloads and read their status.

Each step adds objects to a `ComponentsResult`, and conditions to the status draft in the scope. The
order is predictor, transformer, explainer. The first error ends the phase, and nothing is deleted.
"""

from contextlib import suppress
from datetime import datetime

from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS, Component
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.sources.kserve.common import deployment_modes
from ingressctl.sources.kserve.inferenceservice.alias import alias_waits
from ingressctl.sources.kserve.inferenceservice.errors import (
    ComponentError,
)
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import (
    storage_uris,
    transformer_explainer,
)
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import (
    component_failures,
    ignored_canaries,
    workload_status,
)
from ingressctl.sources.kserve.inferenceservice.tags import delivery, sole_version
from ingressctl.sources.kserve.inferenceservice.workloads import (
    component_objects,
    kept_templates,
    predictors,
    stale_workloads,
)
from ingressctl.sources.kserve.inferenceservice.workloads.callers import (
    bypassed_canaries,
    split_bypass,
)
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import handover

MODELMESH_REQUEUE_SECONDS = 3.0
"""Requeue delay while waiting for ModelMesh to publish the predictor's URL."""


def reconcile(scope: ServiceScope, now: datetime) -> ComponentsResult:
    """Build a running service's components and update its status. Raises ConfigError."""
    result = ComponentsResult()
    _clear_removed_components(scope)
    if scope.is_standard:
        scope.draft.alias_wait = alias_waits.find(scope.service, scope.reader, now)
    keeper = None
    if kept_templates.is_enabled(scope):
        keeper = kept_templates.TemplateKeeper(scope, lambda trial: _try_components(trial, now))
        result.keep_template = keeper.keep
    try:
        _add_components(scope, result, now)
    except ComponentError as error:
        component_failures.record(scope, result, error)
    except naming.InvalidNameError as error:
        failure = ComponentError(str(error), remedy=naming.suggest_fix(error))
        component_failures.record(scope, result, failure)
    else:
        result.deletes = _list_stale_workloads(scope, result)
    if keeper:
        keeper.report(result)
    handover.reconcile(scope, result, now)  # some of those must stay while they serve
    if not result.errors:
        is_needed = delivery.may_drop_tags(scope.service, scope.mode, scope.reader)
        sole_version.update(scope, result, now, is_needed=is_needed)
    bypassed_canaries.report(scope)
    return result


def _try_components(scope: ServiceScope, now: datetime) -> ComponentsResult:
    """Return the components up to the first error."""
    result = ComponentsResult()
    with suppress(ComponentError, naming.InvalidNameError):
        _add_components(scope, result, now)
    return result


def _add_components(scope: ServiceScope, result: ComponentsResult, now: datetime) -> None:
    conflict = deployment_modes.find_conflict(scope.service, scope.mode, scope.reader)
    if conflict:
        raise ComponentError(conflict)
    if scope.mode != "ModelMesh":
        predictors.add(scope, result, now)
    elif not scope.draft.get_component_url("predictor"):
        # ModelMesh runs the predictor, and the transformer needs its URL.
        result.requeue_after = MODELMESH_REQUEUE_SECONDS
        result.writes_status = False
        return

    for name, component in scope.service.components[1:]:
        _add_transformer_or_explainer(scope, result, name, component)

    if scope.draft.alias_wait.holds_transformer:
        result.keep_stored(scope.service.object_name("transformer"), scope.reader)
    if scope.mode == "Knative":
        workload_status.aggregate_conditions(scope)
        ignored_canaries.report(scope, result)


def _add_transformer_or_explainer(
    scope: ServiceScope, result: ComponentsResult, name: str, component: Component
) -> None:
    raw = scope.get_component_spec(name)
    storage_uris.check(scope, result, name, raw)
    canary = _find_explained_canary(scope) if name == "explainer" and scope.is_standard else ""
    pod = transformer_explainer.build_pod(name, raw, component, scope, canary)
    component_objects.add_component(scope, result, name, pod, raw, replicas=component.minReplicas)


def _find_explained_canary(scope: ServiceScope) -> str:
    """Return the canary with all traffic. The draft does not list the promoted ones yet."""
    leaving = handover.list_stored_leaving_canaries(scope)
    statuses = [workload_status.build_canary_status(canary, ready=True) for canary in leaving]
    statuses += scope.draft.fields.get("canaryStatuses") or ()
    return split_bypass.find_explained_canary(
        scope.service, {"canaryStatuses": statuses}, scope.reader
    )


def _list_stale_workloads(scope: ServiceScope, result: ComponentsResult) -> tuple[Ref, ...]:
    """Return the workloads to delete, or none if ingressctl does not manage workloads."""
    if result.requeue_after is not None or "workloads" not in scope.reader.settings.write:
        return ()
    desired = {child.ref for child in result.children}
    return (*stale_workloads.list_stale(scope, desired, result.kept), *result.stopped)


def _clear_removed_components(scope: ServiceScope) -> None:
    """Drop the status of a transformer or explainer that is no longer in the spec."""
    if not scope.reader.is_enabled(Switch.PRUNE_COMPONENT_STATUS):
        return
    present = dict(scope.service.components)
    for name in OPTIONAL_COMPONENTS:
        if name not in present:
            workload_status.clear(scope, name)
