"""Choose the series for a plan's built-in gates, and report gates that cannot see the canary."""

import re
from collections.abc import Iterator
from datetime import UTC, datetime

from ingressctl.api.formats.go import durations
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.request_metrics import Series
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import MAX_DURATION, Duration, Gate, Plan
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import PLAN_PATH, Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core import backend_metrics, queue_proxy_series
from ingressctl.core.backend_metrics import Measurement
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.model import Rule, Service
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions import backend_series
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.rollouts.request_totals import find_bound
from ingressctl.sources.kserve.common import deployment_modes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import restored_revisions
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts.grace_periods import (
    DEFAULT_TIMEOUT,
)
from ingressctl.sources.kserve.rollouts import gateway_services

MIN_READ_INTERVAL = Duration(seconds=10)
"""The shortest time between two checks that read the gateway's pods, which all tenants share."""
_DEFAULT_CLIENT_ERRORS = 0.5
_KNATIVE_TIMEOUT = 300
"""Knative's default `timeoutSeconds`."""

_UNCOUNTED = Wait(Reason.GATEWAY, "a route whose metrics count the canary")

_NEEDS_PROMETHEUS = Measurement(
    problem="the controller has no --prometheus-url, and reads only the pods of Istio, Kourier and "
    "the built-in gateway itself",
    remedy="set the chart value prometheusUrl, or remove the gate",
)

_OWN_CLUSTER = re.compile(r"""envoy_cluster_name\s*=~?\s*["']\$\{namespace\}/\$\{canary\}""")
"""Selects a cluster by the name that only ingressctl's Envoy gives it."""


def mark_routes(outcome: Outcome, plan: Plan) -> Outcome:
    """Ask the provider to count the requests to each backend separately."""
    if not plan.has_built_in_gates:
        return outcome
    mark = (backend_metrics.COUNT_BACKENDS, "true")
    routes = (replace(route, annotations=(*route.annotations, mark)) for route in outcome.routes)
    return replace(outcome, routes=tuple(routes))


def _locate(scope: ServiceScope, plan: Plan, component: str, backend: str) -> Measurement:
    """Return the series of a Service, or in Knative mode of a component's revision."""
    found = _find_series(scope, plan, component, backend)
    if scope.reader.settings.lacks_prometheus and not all(item.proxy for item in found.series):
        return _NEEDS_PROMETHEUS
    return found


def _find_series(scope: ServiceScope, plan: Plan, component: str, backend: str) -> Measurement:
    service, reader = scope.service, scope.reader
    if scope.is_standard:
        provider = deployment_modes.select_provider(scope.mode, scope.load_ingress(), reader)
        found = backend_series.locate_service(service.raw, backend, provider, reader)
        is_about_to_separate = found == backend_metrics.SHARED and plan.has_built_in_gates
        return Measurement() if is_about_to_separate else found  # see `mark_routes`
    ref = scope.build_ref(KNATIVE_SERVICE, service.object_name(component))
    # Admission must know the answer before the Knative Service exists.
    planned = {"kind": ref.kind, "metadata": {"namespace": ref.namespace, "name": ref.name}}
    stored = reader.get(ref) or planned
    found = backend_series.locate_revision(service.raw, stored, backend, reader)
    if found.problem and plan.has_built_in_gates:
        return _fall_back_to_queue_proxy(found, plan, Service(ref.namespace, backend), reader)
    return found


def _fall_back_to_queue_proxy(
    gateway: Measurement, plan: Plan, revision: Service, reader: Reader
) -> Measurement:
    """Use the queue-proxy's series, but only with a gate that a hanging model fails."""
    metrics = queue_proxy_series.locate(revision, reader)
    if metrics is None:
        remedy = (
            f"{gateway.remedy}; or set request-metrics-protocol: prometheus in Knative's "
            "config-observability, which restarts the model pods, and use a latency gate"
        )
        return replace(gateway, remedy=remedy)
    limits = [gate.max for gate in plan.gates if gate.metric == "latency"]
    if limits and max(limits) < metrics.max_latency:
        return Measurement((metrics.series,))
    return replace(
        gateway,
        problem=f"{gateway.problem}, and the queue-proxy's metrics show a hanging model only "
        f"as a latency of up to {metrics.max_latency:g}s",
        remedy=f"use a latency gate with a max below {metrics.max_latency:g}s and below "
        f"the clients' timeout, or {backend_metrics.USE_QUERY}",
    )


def check(scope: ServiceScope, plan: Plan, component: str) -> tuple[tuple[Finding, ...], str]:
    """Check that each gate has a metric.

    Return the findings, and the reason that blocks the rollout, or "" if there is none.
    The stable version stands for the canary, so that a plan is checked before it has one.
    """
    if scope.reader.settings.lacks_prometheus and any(gate.query for gate in plan.gates):
        missing = backend_metrics.report_missing_prometheus(scope.service.ref, plan)
        return tuple(missing), "set the chart value prometheusUrl, or use built-in gates"
    if not _depends_on_gateway(plan):
        return (), ""
    stable = _get_stable(scope, component)
    found = _locate(scope, plan, component, stable)
    obstacle = found.problem if plan.has_built_in_gates and found.is_certain else ""
    findings = _check_gates(scope, plan, found, _list_own_series(scope, stable))
    return (*findings, *_check_bounds(scope, plan, found.series)), obstacle


def hides_grpc_errors(scope: ServiceScope, plan: Plan) -> bool:
    """Return whether the plan's gates read series that count a failed gRPC call as a success."""
    found = _locate(scope, plan, plan.component, _get_stable(scope, plan.component))
    return any(not series.grpc_errors for series in found.series)


def hold(plan: Plan, progress: Progress, obstacle: str) -> Progress:
    """Give no share to a model that the gates cannot judge."""
    if obstacle and plan.gates and progress.phase == "Progressing" and not progress.is_accepted:
        return rollouts.hold(progress)
    return progress


def requeue_until_routed(scope: ServiceScope, plan: Plan, component: str) -> None:
    """Make a simulation check the gates again once it has stored the routes that they depend on."""
    if not (scope.assumes_ready and _depends_on_gateway(plan)):
        return
    if _locate(scope, plan, component, _get_stable(scope, component)).is_pending:
        scope.reader.requeue_after(1)


def _depends_on_gateway(plan: Plan) -> bool:
    return any(gate.metric or _OWN_CLUSTER.search(gate.query) for gate in plan.gates)


def _get_stable(scope: ServiceScope, component: str) -> str:
    revision = "" if scope.is_standard else restored_revisions.get_stable(scope, component)
    return revision or scope.service.object_name("predictor")


def add_series(
    scope: ServiceScope, state: RolloutState, outcome: Outcome, obstacle: str
) -> RolloutState:
    """Return the state with the canary's series. A step with traffic waits until there are some."""
    if obstacle and state.plan.gates and not state.progress.is_accepted:
        return state.block(_wait_for_metrics(obstacle))
    is_next = state.is_stop_due or not state.progress.needs_comparison
    if state.progress.held and state.may_start and is_next:
        return _add_stable_series(scope, state)
    if (state.wait and not state.share) or not state.plan.has_built_in_gates:
        return state
    component = state.progress.canary
    backend = Service(scope.service.namespace, state.names["canary"])
    rules = [rule for route in outcome.routes for group in route.groups for rule in group.rules]
    series = _locate(scope, state.plan, component, backend.name).series
    if not state.progress.weight and not _is_mirror_counted(backend, rules, series):
        gates = tuple(gate for gate in state.plan.gates if not gate.metric)
        return replace(state, plan=replace(state.plan, gates=gates))
    if scope.is_standard:
        timeout = _find_route_timeout(backend, rules)
    else:
        timeout = _find_revision_timeout(scope, component, backend)
    return replace(
        _add_source(scope, replace(state, plan=_add_default_gate(state.plan)), series),
        series=series,
        stable_series=_locate(scope, state.plan, component, state.names["stable"]).series,
        request_timeout=min(timeout, MAX_DURATION.total_seconds()),
        wait=state.wait or (None if series else _UNCOUNTED),
    )


def _wait_for_metrics(problem: str) -> Wait:
    subject = f"metrics of the canary ({codes.GATE_WITHOUT_METRICS}): {problem}"
    return Wait(Reason.CONFIGURATION, subject)


def _add_stable_series(scope: ServiceScope, state: RolloutState) -> RolloutState:
    """Add the stable version's request metrics to the state.

    Before the first step, they show whether the gates will have any data.
    """
    plan, progress, stable = state.plan, state.progress, state.names["stable"]
    if plan.gates and progress.unreadable:
        state = replace(state, wait=_wait_for_metrics(progress.unreadable))
    if not plan.has_built_in_gates:
        return state
    series = _locate(scope, plan, progress.canary, stable).series
    state = replace(state, plan=_add_default_gate(plan), stable_series=series)
    return _add_source(scope, state, series)


def _add_source(
    scope: ServiceScope, state: RolloutState, series: tuple[Series, ...]
) -> RolloutState:
    """Return the state with the gateways whose pods are read, and the time of Knative's probes."""
    ingress, plan = None, state.plan
    if not scope.is_standard:
        name = scope.service.object_name(state.progress.canary)
        ingress = scope.reader.get(scope.build_ref(ingresses.KIND, name))
    gateways = gateway_services.list_gateways(scope, series, ingress)
    if gateways:
        plan = replace(plan, interval=max(plan.interval, MIN_READ_INTERVAL))
    probed_until = _find_end_of_probes(ingress) if ingress else None
    return replace(state, plan=plan, gateways=gateways, probed_until=probed_until)


def _find_end_of_probes(ingress: Raw) -> datetime | None:
    """Return when the probes of a KIngress ended, or the far future if they still run.

    After each change of a KIngress, the network layer probes its backends until it is Ready.
    """
    if not ingresses.is_ready(ingress):
        return datetime.max.replace(tzinfo=UTC)
    ready = conditions.get_condition(get_mapping(ingress, "status"), "Ready")
    return parse_timestamp(ready.get("lastTransitionTime"))


def _add_default_gate(plan: Plan) -> Plan:
    """Add a client-error gate to a plan that limits only server errors.

    Without it, the plan would promote a canary that rejects most requests.
    """
    gates = {gate.metric: gate for gate in plan.gates}
    if "error-rate" not in gates or "client-error-rate" in gates:
        return plan
    window = gates["error-rate"].window
    default = Gate(metric="client-error-rate", max=_DEFAULT_CLIENT_ERRORS, window=window)
    return replace(plan, gates=(*plan.gates, default))


def _is_mirror_counted(backend: Service, rules: list[Rule], series: tuple[Series, ...]) -> bool:
    mirrors = (mirror for rule in rules for mirror in rule.mirrors if mirror.weight != 0)
    is_mirrored = any(mirror.target == backend for mirror in mirrors)
    return is_mirrored and any(selector.counts_mirrors for selector in series)


def _find_route_timeout(backend: Service, rules: list[Rule]) -> float:
    """Return the longest timeout of a backend's rules, or the default if they have none."""
    own = (rule for rule in rules if any(split.target == backend for split in rule.splits))
    texts = (text for rule in own for text in (rule.timeout, rule.start_timeout))
    return max(filter(None, map(durations.parse_seconds, texts)), default=DEFAULT_TIMEOUT)


def _find_revision_timeout(scope: ServiceScope, component: str, backend: Service) -> float:
    revision = scope.reader.get(Ref(*KNATIVE_REVISION, backend.namespace, backend.name))
    stored = get_mapping(revision, "spec").get("timeoutSeconds")
    return stored or dict(scope.service.components)[component].timeout or _KNATIVE_TIMEOUT


def _list_own_series(scope: ServiceScope, name: str) -> tuple[Series, ...]:
    backend = Service(scope.service.namespace, name)
    return backend_series.locate_by_name(backend, envoy_hop.ENVOY, scope.reader).series


def _check_gates(
    scope: ServiceScope, plan: Plan, found: Measurement, own: tuple[Series, ...]
) -> Iterator[Finding]:
    is_elsewhere = not found.is_pending and not any(
        first.requests == second.requests for first in own for second in found.series
    )
    for gate in plan.gates:
        if gate.metric and found.problem:
            effect = "the rollout does not start" if found.is_certain else "it may find no data"
            problem, remedy = f"{found.problem}, so {effect}", found.remedy
        elif is_elsewhere and _OWN_CLUSTER.search(gate.query):
            problem = (
                "its query names a cluster of the built-in gateway, which does not split this "
                "service's traffic, so a healthy canary is rolled back"
            )
            remedy = "replace the query with metric: error-rate or metric: latency"
        else:
            continue
        finding = Finding.of(
            codes.GATE_WITHOUT_METRICS,
            scope.service.ref,
            path=PLAN_PATH,
            gate=gate.title,
            problem=problem,
            remedy=remedy,
        )
        yield finding.lower_if(bool(gate.metric) and not found.is_certain)


def _check_bounds(scope: ServiceScope, plan: Plan, series: tuple[Series, ...]) -> Iterator[Finding]:
    bounds = series[0].bounds if series else ()
    for gate in plan.gates:
        if gate.metric != "latency" or (bound := find_bound(gate, bounds)) == gate.max:
            continue
        lower = [item for item in bounds if item < gate.max][-1:]
        yield Finding.of(
            codes.LATENCY_LIMIT_ROUNDED,
            scope.service.ref,
            path=PLAN_PATH,
            gate=gate.title,
            limit=f"{gate.max:g}s",
            bound=f"{bound:g}s",
            choices=" or ".join(f"{item:g}s" for item in (*lower, bound)),
        )
