"""Choose the series for a plan's built-in gates, and report gates that cannot see the canary."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ingressctl.api.formats import durations
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.request_metrics import Series
from ingressctl.api.kserve.rollout_plans import MAX_DURATION, Gate, Plan
from ingressctl.api.kserve.rollouts import PLAN_PATH, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core import backend_metrics, backend_series
from ingressctl.core.backend_metrics import Measurement
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.model import Rule, Service
from ingressctl.core.results.outcome import Finding, Outcome
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import deployment_modes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.grace_periods import DEFAULT_TIMEOUT

_DEFAULT_CLIENT_ERRORS = 0.5
_KNATIVE_TIMEOUT = 300
"""Knative's default `timeoutSeconds`."""

_OWN_CLUSTER = re.compile(r"""envoy_cluster_name\s*=~?\s*["']\$\{namespace\}/\$\{canary\}""")
"""Selects a cluster by the name that only ingressctl's Envoy gives it."""


def mark_routes(outcome: Outcome, plan: Plan) -> Outcome:
    """Ask the provider to count the requests to each backend separately."""
    if not plan.has_built_in_gates:
        return outcome
    mark = (backend_metrics.COUNT_BACKENDS, "true")
    routes = (replace(route, annotations=(*route.annotations, mark)) for route in outcome.routes)
    return replace(outcome, routes=tuple(routes))


def _locate(scope: ServiceScope, component: str, backend: str) -> Measurement:
    """Return the series of a Service, or in Knative mode of a component's revision."""
    service, reader = scope.service, scope.reader
    if scope.is_standard:
        provider = deployment_modes.select_provider(scope.mode, scope.load_ingress(), reader)
        return backend_series.locate_service(service.raw, backend, provider, reader)
    stored = reader.get(Ref(*KNATIVE_SERVICE, service.namespace, service.object_name(component)))
    if stored is None:
        return Measurement()
    return backend_series.locate_revision(service.raw, stored, backend, reader)


def check(scope: ServiceScope, plan: Plan, component: str) -> tuple[tuple[Finding, ...], str]:
    """Check that each gate has a metric.

    Return the findings, and the reason that blocks the rollout, or "" if there is none.
    The stable version stands for the canary, so that a plan is checked before it has one.
    """
    if not any(gate.metric or _OWN_CLUSTER.search(gate.query) for gate in plan.gates):
        return (), ""
    stable = scope.service.object_name("predictor")
    if not scope.is_standard:
        stable = str(scope.get_component_status(component).get("latestRolledoutRevision") or stable)
    found = _locate(scope, component, stable)
    if found == Measurement() and scope.assumes_ready:
        scope.reader.requeue_after(1)  # a simulation has yet to store the routes
    if found == backend_metrics.SHARED and plan.has_built_in_gates:
        found = Measurement()  # `mark_routes` is about to separate the backends
    obstacle = found.problem if plan.has_built_in_gates and found.is_certain else ""
    return tuple(_check_gates(scope, plan, found, _list_own_series(scope, stable))), obstacle


def add_series(
    scope: ServiceScope, state: RolloutState, outcome: Outcome, obstacle: str
) -> RolloutState:
    """Return the state with the canary's series. A step with traffic waits until there are some."""
    if not state.plan.has_built_in_gates:
        return state
    if obstacle:
        waiting_for = f"metrics of the canary ({codes.GATE_WITHOUT_METRICS}): {obstacle}"
        return replace(state, is_updated=False, waiting_for=waiting_for)
    if state.waiting_for:
        return state
    component = state.progress.canary
    backend = Service(scope.service.namespace, state.names["canary"])
    rules = [rule for route in outcome.routes for group in route.groups for rule in group.rules]
    series = _locate(scope, component, backend.name).series
    if not state.progress.weight and not _is_mirror_counted(backend, rules, series):
        gates = tuple(gate for gate in state.plan.gates if not gate.metric)
        return replace(state, plan=replace(state.plan, gates=gates))
    if scope.is_standard:
        timeout = _find_route_timeout(backend, rules)
    else:
        timeout = _find_revision_timeout(scope, component, backend)
    return replace(
        state,
        plan=_add_default_gate(state.plan),
        series=series,
        stable_series=_locate(scope, component, state.names["stable"]).series,
        request_timeout=min(timeout, MAX_DURATION.total_seconds()),
        waiting_for="" if series else "a route whose metrics count the canary",
    )


def _add_default_gate(plan: Plan) -> Plan:
    """Keep a plan that limits errors from promoting a canary that rejects most requests."""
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
    is_elsewhere = bool(found.series or found.problem) and set(own).isdisjoint(found.series)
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
