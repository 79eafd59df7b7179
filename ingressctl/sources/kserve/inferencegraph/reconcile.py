"""Reconcile an InferenceGraph: configuration, mode, targets, objects, route, status."""

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any

from ingressctl.api import limits
from ingressctl.api.admission import FieldError
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.schemas import statuses
from ingressctl.api.switches import Switch
from ingressctl.core import findings, naming
from ingressctl.core.access import policy
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import (
    FREEZE,
    KEEP_ALL,
    Child,
    Event,
    Finding,
    Outcome,
    ReconcileFailure,
    unreadable,
)
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_status
from ingressctl.core.status.conditions import Conditions, ConditionState
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import (
    claim_priority,
    configuration,
    deployment_modes,
    initial_scale,
    knative_exposure,
    release_gaps,
)
from ingressctl.sources.kserve.common.router_headers import TagGuard
from ingressctl.sources.kserve.inferencegraph import (
    autoscalers,
    compat_status,
    knative_workload,
    kserve_router,
    new_steps,
    privacy,
    route_builder,
    route_phase,
    router_objects,
    router_status,
    status,
    targets,
    validation,
    view,
)
from ingressctl.sources.kserve.inferencegraph.route_phase import GraphRoutingResult
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope, resolve_mode
from ingressctl.sources.kserve.inferencegraph.status import PhaseResults
from ingressctl.sources.kserve.inferencegraph.targets import UnresolvedTarget
from ingressctl.sources.kserve.inferencegraph.view import GraphView

GuardTags = Callable[[Raw, Reader, datetime], TagGuard]


def reconcile(
    obj: Raw, *, reader: Reader, now: datetime, guard_tags: GuardTags = lambda *_: TagGuard()
) -> Outcome:
    """Return the desired objects, route and status of an InferenceGraph."""
    outcome = privacy.report(obj, _reconcile(obj, reader, now, guard_tags), reader, now)
    return knative_exposure.report(obj, outcome, reader)


def _reconcile(obj: Raw, reader: Reader, now: datetime, guard_tags: GuardTags) -> Outcome:
    try:
        graph = view.read(obj, reader)
    except FieldTypeError as error:
        return _reject_malformed(obj, error, reader)
    if graph.leaving:
        return Outcome(keep=KEEP_ALL)
    try:
        scope = replace(_build_scope(graph, reader), now=now)
        if scope.mode == "Knative" and KNATIVE_SERVICE in reader.settings.absent:
            return _fail_without_knative(graph, reader)
        outcome = (
            _reconcile_stopped(scope)
            if graph.stopped
            else _reconcile_running(scope, partial(guard_tags, obj, reader, now))
        )
        return release_gaps.add_findings(outcome, obj, scope.mode, reader)
    except configmaps.ConfigError as error:
        return _fail(graph, reader, "InvalidConfiguration", str(error), "config")
    except autoscalers.UnknownAutoscalerClassError as error:
        return _fail(graph, reader, "InvalidAutoscaler", str(error), "components")


VALID = ConditionState("True")
REQUEUE_SECONDS = 1.0
"""Requeue delay for a graph that has no status yet."""


def _build_scope(graph: GraphView, reader: Reader) -> GraphScope:
    router = _load_router_config(reader)
    config = configuration.load(reader)
    mode = resolve_mode(graph, reader)
    return GraphScope(graph, config, router, mode, reader, graph.spec)


def _load_router_config(reader: Reader) -> configmaps.RouterConfig:
    """Load the `router` key. In compatible mode, invalid JSON reports KServe's panic."""
    try:
        return configuration.load_router(reader)
    except configmaps.ConfigError as error:
        text = str(error)
        if not text.startswith("unable to parse") or reader.is_enabled(Switch.GRAPH_CONDITIONS):
            raise
        panic = f"panic: Unable to unmarshall agent json string due to {text} [recovered]"
        raise configmaps.ConfigError(f'KServe\'s controller fails with "{panic}"') from None


def _reconcile_running(scope: GraphScope, guard_tags: Callable[[], TagGuard]) -> Outcome:
    graph, reader = scope.graph, scope.reader
    detailed_status = reader.is_enabled(Switch.GRAPH_CONDITIONS)
    violations = validation.validate(graph, scope.mode, reader)
    if violations and limits.find_violation(graph.raw):
        return _reconcile_blocked(scope, violations, ())
    resolved = targets.resolve(graph.ref, graph.spec, reader)
    problems = (*resolved.problems, *new_steps.find_unready(scope))
    if violations or problems:
        return _reconcile_blocked(scope, violations, problems)
    conflict = deployment_modes.find_conflict(graph, scope.mode, reader)
    if conflict:
        raise configmaps.ConfigError(conflict)
    _check_host(scope)
    scope = replace(scope, spec=resolved.spec, tags=guard_tags())
    router = router_status.get_readiness(scope)
    route_result = _reconcile_route(scope, router)
    children = (
        ()
        if _is_blocked_by_host_conflict(scope, route_result)
        else router_objects.build_desired(scope)
    )
    scaler_errors = (
        autoscalers.check_triggers(scope) if scope.is_standard and scope.writes_workloads else ()
    )
    new_status: dict[str, Any] | None = None
    update = kserve_router.check(scope)
    if detailed_status:
        results = PhaseResults(VALID, update.resolved, router, route_result)
        new_status = status.build_status(scope, results)
    elif not scaler_errors:  # KServe fails before it writes the status
        new_status = compat_status.build_status(scope, route_result)
    if new_status is not None and scope.tags.record:
        key = route_status.TAGGED_STEPS_ANNOTATION
        new_status = route_status.annotate(new_status, key, scope.tags.record)
    if new_status is not None and update.request:
        key = route_status.ROUTER_ANNOTATION
        new_status = route_status.annotate(new_status, key, update.request)
    outcome = _build_outcome(scope, children, route_result, new_status, errors=scaler_errors)
    return replace(outcome, defers_record=update.is_premature)


def _reconcile_route(scope: GraphScope, router: ConditionState) -> GraphRoutingResult:
    if not scope.is_standard:
        return route_phase.reconcile_knative(scope, router)
    if scope.reader.is_enabled(Switch.GRAPH_CREATE_ROUTE):
        return route_phase.reconcile(scope, router)
    return route_phase.GraphRoutingResult(ConditionState("True"))


def _is_blocked_by_host_conflict(scope: GraphScope, route_result: GraphRoutingResult) -> bool:
    """Return whether creating the Knative Service would take another owner's host.

    An existing Knative Service is kept.
    """
    return route_result.lost and not scope.is_standard and router_status.get_workload(scope) is None


def _build_outcome(
    scope: GraphScope,
    children: tuple[Child, ...],
    route_result: GraphRoutingResult,
    new_status: dict[str, Any] | None,
    *,
    errors: tuple[ReconcileFailure, ...] = (),
) -> Outcome:
    manages_workloads = scope.writes_workloads
    mode_findings = deployment_modes.check_mode(scope.graph, scope.reader)
    return Outcome(
        children=children,
        deletes=router_objects.list_stale(scope, children) if manages_workloads else (),
        routes=route_result.routes,
        provider=route_result.provider,
        status=None if new_status is None or _is_status_managed_elsewhere(scope) else new_status,
        events=_build_events(scope, new_status),
        findings=(*mode_findings, *_check_initial_scale(scope), *route_result.findings),
        errors=(*route_result.errors, *errors),
        requeue_after=REQUEUE_SECONDS
        if new_status is None and not errors
        else route_result.requeue_after,
        keep=route_result.keep,
        gateway_wait=route_result.gateway_wait,
        ready_condition=_get_write_failure_condition(scope, route_result),
    )


def _build_events(scope: GraphScope, new_status: dict[str, Any] | None) -> tuple[Event, ...]:
    seen = is_observed(scope.graph.raw)
    warnings = [
        Event("Warning", "InitialScaleNotTaken", findings.format_message(finding))
        for finding in (() if seen else _check_initial_scale(scope))
    ]
    return (
        *(() if new_status is None else status.build_events(scope.graph, new_status)),
        *warnings,
    )


def _check_initial_scale(scope: GraphScope) -> tuple[Finding, ...]:
    """Report an initial scale that is dropped because Knative would reject the Service."""
    if scope.is_standard or scope.graph.stopped or knative_workload.is_initial_scale_valid(scope):
        return ()
    name = initial_scale.ANNOTATION
    value = scope.graph.annotations[name]
    path = f'metadata.annotations["{name}"]'
    return (
        Finding.of(
            codes.INVALID_INITIAL_SCALE, scope.graph.ref, path=path, annotation=name, value=value
        ),
    )


def _get_write_failure_condition(scope: GraphScope, routing: GraphRoutingResult) -> str:
    """Return the condition to set to False if one of the objects cannot be written."""
    if not scope.reader.is_enabled(Switch.GRAPH_CONDITIONS):
        return "Ready"
    if scope.reader.settings.controller.shares_status:
        return status.ROUTE  # the router's condition is KServe's to report
    return status.ROUTE if scope.is_standard or routing.decides_url else status.ROUTER


def _reconcile_blocked(
    scope: GraphScope, violations: tuple[FieldError, ...], problems: tuple[UnresolvedTarget, ...]
) -> Outcome:
    """Report an invalid graph or unresolved targets, keeping the existing objects."""
    errors = tuple(
        ReconcileFailure(refusal.message, "admission", refusal.path) for refusal in violations
    )
    errors += tuple(
        ReconcileFailure(problem.message, "components", problem.path)
        for problem in problems
        if not (problem.waits and scope.reader.is_enabled(Switch.GRAPH_CONDITIONS))
    )
    kept = Outcome(keep=FREEZE if violations else KEEP_ALL, errors=errors[:1])
    if not scope.reader.is_enabled(Switch.GRAPH_CONDITIONS):
        if violations and scope.writes_workloads:
            said = validation.build_valid_condition(violations)
            return replace(kept, status=_not_ready(scope.graph.status, said.reason, said.message))
        return kept
    router = router_status.get_readiness(scope)
    if router_status.get_workload(scope) is None:
        router = ConditionState(
            "Unknown", "RouterNotMade", "waiting for every step to resolve to a URL"
        )
    route_result = GraphRoutingResult(
        ConditionState("Unknown", "RouterNotReady", "the route is left unchanged")
    )
    if router.ready and not violations and policy.requires_credentials(scope.graph.raw):
        # The same edit may have added the keys, and a route that lacks them would be closed.
        route_result = _reconcile_route(scope, router)
        kept = replace(
            kept,
            routes=route_result.routes,
            provider=route_result.provider,
            requeue_after=route_result.requeue_after,
            gateway_wait=route_result.gateway_wait,
        )
    found = PhaseResults(
        validation.build_valid_condition(violations),
        status.build_resolved_condition(problems),
        router,
        route_result,
    )
    new_status = status.build_status(scope, found)
    if privacy.find_visibility(scope.graph.raw, scope.reader).is_private:  # it loses its route
        new_status = {key: value for key, value in new_status.items() if key != "url"}
    unavailable = (
        Finding.of(
            codes.STEP_TARGET_UNAVAILABLE, scope.graph.ref, path=problem.path, text=problem.message
        )
        for problem in problems
    )
    return replace(
        kept,
        status=None if _is_status_managed_elsewhere(scope) else new_status,
        events=status.build_events(scope.graph, new_status),
        findings=(*unavailable, *deployment_modes.check_mode(scope.graph, scope.reader)),
        ready_condition=_get_write_failure_condition(scope, route_result),
    )


def recover_routes(obj: Raw, reader: Reader) -> tuple[Route, ...]:
    """Return the xDS route to the existing router, if the status shows that it was served."""
    if not claim_priority.has_public_url(obj, reader):
        return ()
    try:
        graph = view.get_view(obj, reader.snapshot)
    except FieldTypeError:
        graph = view.get_view({**obj, "spec": {}}, reader.snapshot)
    config = configuration.load(reader)
    mode = resolve_mode(graph, reader)
    scope = GraphScope(graph, config, configmaps.RouterConfig(), mode, reader, graph.spec)
    result = _reconcile_route(scope, ConditionState("True"))
    if not result.routes or reader.providers[result.provider].kinds:
        return ()
    return result.routes if claim_priority.has_reported_host(obj, result.routes) else ()


def _reject_malformed(obj: Raw, error: FieldTypeError, reader: Reader) -> Outcome:
    """Report a field of the wrong type, which a CRD without a full schema lets through."""
    outcome = unreadable(error, KEEP_ALL)
    if "workloads" not in reader.settings.write:
        return outcome
    stored = statuses.sanitize(obj).get("status") or {}
    return replace(
        outcome, status=_not_ready(stored, "InvalidGraph", f"{error.path}: {error.text}")
    )


def _not_ready(stored: Raw, reason: str, message: str) -> Raw:
    ready = {"type": "Ready", "status": "False", "reason": reason, "message": message}
    return {**stored, "conditions": [ready]}


def _reconcile_stopped(scope: GraphScope) -> Outcome:
    children = router_objects.build_desired_when_stopped(scope)
    detailed_status = scope.reader.is_enabled(Switch.GRAPH_CONDITIONS)
    route_result = route_phase.GraphRoutingResult(router_status.STOPPED)
    new_status = (
        status.build_status(scope, status.build_stopped_results())
        if detailed_status
        else compat_status.build_status(scope, route_result)
    )
    return _build_outcome(scope, children, route_result, new_status)


def _is_status_managed_elsewhere(scope: GraphScope) -> bool:
    """Return whether another controller manages the graph's router and status.

    Two controllers that write the same status would overwrite each other forever. Alongside KServe
    there is no conflict, because `core.status.route_status` publishes the status in annotations.
    """
    if scope.writes_workloads or scope.reader.settings.controller.shares_status:
        return False
    types = {item.get("type") for item in scope.graph.status.get("conditions") or ()}
    return "Ready" in types and status.VALID not in types


def _check_host(scope: GraphScope) -> None:
    """Fail, as KServe does, on an invalid host before any object is created."""
    if not scope.is_standard or scope.reader.is_enabled(Switch.GRAPH_CREATE_ROUTE):
        return
    try:
        route_builder.render_host(scope, scope.load_ingress())
    except naming.InvalidNameError as error:
        raise configmaps.ConfigError(str(error)) from None


def _fail_without_knative(graph: GraphView, reader: Reader) -> Outcome:
    """Report that Knative is missing. KServe words the Event and the error differently."""
    reason = "ServerlessModeRejected"
    text = (
        f"the resolved deployment mode of InferenceGraph '{graph.name}' is Knative, "
        "but Knative Serving is not available"
    )
    failed = _fail(graph, reader, reason, text, "components")
    if reader.is_enabled(Switch.GRAPH_CONDITIONS):
        return failed
    event_message = (
        "It is not possible to use Knative deployment mode when Knative Services are not available"
    )
    return replace(failed, events=(Event("Warning", reason, event_message),))


def _fail(graph: GraphView, reader: Reader, reason: str, text: str, where: Any) -> Outcome:
    """Return a failed outcome. With the detailed status, RouterReady gives the cause."""
    config_findings = configuration.check_keys(reader, graphs=True) if where == "config" else ()
    failed = Outcome(
        errors=(ReconcileFailure(text, where),), findings=config_findings, keep=KEEP_ALL
    )
    if not reader.is_enabled(Switch.GRAPH_CONDITIONS):
        return failed
    conditions = Conditions.load((status.ROUTER,), graph.status.get("conditions") or ())
    conditions.set(status.ROUTER, "False", reason, text)
    return replace(failed, status={**graph.status, "conditions": conditions.dump()})
