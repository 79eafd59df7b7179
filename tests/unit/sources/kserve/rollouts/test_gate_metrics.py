"""The gates that a step checks, and how long it waits for a hanging request."""

from datetime import timedelta

import pytest

from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.core import findings
from ingressctl.core.results.outcome import Outcome
from ingressctl.sources.kserve.checks.rollout_plans import rollout_results
from ingressctl.sources.kserve.rollouts import gate_metrics
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    GATE,
    KNATIVE_SERVICE,
    Service,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService
from tests.unit.sources.kserve.rollouts.standard_objects import (
    AVAILABLE,
    CANARY,
    STABLE,
    STEPS,
    build_scope,
    build_service,
    build_state,
)

ERRORS = "{metric: error-rate, max: 0.01, window: 5m}"
QUERY = "{name: queue, query: up, max: 5}"


def add_series(gates, weight=10):
    deployments = [builders.owned("Deployment", name, AVAILABLE) for name in (STABLE, CANARY)]
    obj = build_service()
    obj["spec"]["predictor"]["timeout"] = 90
    scope = build_scope(obj, *deployments, provider="envoy")
    outcome = builders.reconcile(obj, *deployments, chosen=scope.reader.settings)
    state = build_state(scope, f"gates: [{gates}]", weight=weight)
    return gate_metrics.add_series(scope, state, outcome, "")


@pytest.mark.parametrize(
    ("gates", "weight", "limits"),
    [
        (ERRORS, 10, [("error-rate", 0.01), ("client-error-rate", 0.5)]),
        (
            ERRORS + ", {metric: client-error-rate, max: 1}",
            10,
            [("error-rate", 0.01), ("client-error-rate", 1)],
        ),
        ("{metric: latency, max: 2s}", 10, [("p99 latency", 2)]),
        (QUERY, 10, [("queue", 5)]),
        (f"{ERRORS}, {QUERY}", 0, [("queue", 5)]),
    ],
)
def test_the_plan_and_the_weight_select_the_gates(gates, weight, limits):
    assert [(gate.title, gate.max) for gate in add_series(gates, weight).plan.gates] == limits


def test_the_added_gate_has_the_window_of_the_error_rate():
    assert [gate.window for gate in add_series(ERRORS).plan.gates] == [timedelta(minutes=5)] * 2


def test_the_gates_get_both_versions_series_and_the_timeout_of_the_route():
    state = add_series(ERRORS)
    assert CANARY in state.series[0].requests
    assert STABLE in state.stable_series[0].requests
    assert (state.request_timeout, state.wait) == (90, None)


@pytest.mark.parametrize(
    ("obstacle", "changes", "weight"),
    [
        ("", {}, 10),
        ("no series", {}, 0),
        ("no series", {"shortcut": "Accepted"}, 10),
        ("no series", {"phase": "Succeeded"}, 10),
    ],
)
def test_missing_metrics_hold_only_a_model_that_is_still_checked(obstacle, changes, weight):
    state = build_state(build_scope(build_service()), f"gates: [{ERRORS}]", **changes)
    progress = gate_metrics.hold(state.plan, state.progress, obstacle)
    assert (progress.weight, progress.held) == (weight, weight == 0)


OWN_QUERY = """{name: own, max: 1, query: 'up{envoy_cluster_name="${namespace}/${canary}"}'}"""
LATENCY = "{metric: latency, max: 9s}"


@pytest.mark.parametrize(
    ("gates", "settings", "problem", "is_blocked"),
    [
        ("", {"lacks_prometheus": True}, "", False),
        (QUERY, {"lacks_prometheus": True}, "--prometheus-url", True),
        (ERRORS, {"provider": "envoy"}, "", False),
        (ERRORS, {"provider": "envoy", "lacks_prometheus": True}, "", False),
        (ERRORS, {"provider": "istio", "lacks_prometheus": True}, "", False),
        (ERRORS, {"provider": "contour", "lacks_prometheus": True}, "--prometheus-url", True),
        (f"{ERRORS}, {QUERY}", {"provider": "envoy", "lacks_prometheus": True}, "-url", True),
        (f"{ERRORS}, {QUERY}", {"provider": "ingress"}, "does not start", True),
        (QUERY, {"provider": "ingress"}, "", False),
        (OWN_QUERY, {"provider": "envoy"}, "", False),
        (OWN_QUERY, {"provider": "ingress"}, "built-in gateway", False),
        pytest.param(OWN_QUERY, {"provider": "gateway_api"}, "", False, id="no route yet"),
    ],
)
def test_a_gate_that_cannot_see_the_canary_is_reported(gates, settings, problem, is_blocked):
    plan = rollout_plans.parse(f"{STEPS}gates: [{gates}]")
    found, obstacle = gate_metrics.check(build_scope(build_service(), **settings), plan, "next")
    assert (len(found), bool(obstacle)) == (bool(problem), is_blocked)
    assert all(problem in dict(item.args)["problem"] and not item.is_minor for item in found)


def test_an_unidentified_gateway_blocks_nothing():
    routes = builders.step(
        build_service(), builders.owned("Deployment", STABLE, AVAILABLE)
    ).output.objects
    scope = build_scope(build_service(), *routes)
    (finding,), obstacle = gate_metrics.check(scope, rollout_plans.parse(STEPS + GATE), "next")
    assert (finding.is_minor, obstacle) == (True, "")
    assert "may find no data" in dict(finding.args)["problem"]


@pytest.mark.parametrize(
    ("assume", "provider", "plan", "is_requeued"),
    [
        ("ready", "gateway_api", GATE, True),
        ("observed", "gateway_api", GATE, False),
        ("ready", "envoy", GATE, False),
        ("ready", "gateway_api", "", False),
    ],
)
def test_a_simulation_checks_the_gates_again_with_their_routes(assume, provider, plan, is_requeued):
    scope = build_scope(build_service(), assume=assume, provider=provider)
    gate_metrics.requeue_until_routed(scope, rollout_plans.parse(STEPS + plan), "next")
    assert bool(scope.reader.delays) == is_requeued


@pytest.mark.parametrize(
    ("plan", "obstacle", "wait", "shortcut", "reason"),
    [
        (GATE, "", None, "", "Gateway"),
        (GATE, "", Wait(Reason.CRASHED, "it"), "", "Crashed"),
        (GATE, "no series", None, "", "Configuration"),
        (f"gates: [{QUERY}]", "no series", None, "Accepted", None),
        ("", "no series", None, "", None),
    ],
)
def test_a_step_waits_for_the_series_that_it_needs(plan, obstacle, wait, shortcut, reason):
    scope = build_scope(build_service())
    state = replace(build_state(scope, plan, shortcut=shortcut), wait=wait)
    wait = gate_metrics.add_series(scope, state, Outcome(), obstacle).wait
    assert (wait and wait.reason) == reason


def start_revision(gates, ingress_class="istio", protocol="none"):
    service = Service(predictor="v1")
    for name, data in (
        ("config-network", {"ingress-class": f"{ingress_class}.ingress.networking.knative.dev"}),
        ("config-observability", {"request-metrics-protocol": protocol}),
    ):
        service.objects["ConfigMap", name] = builders.configmap(name, "knative-serving", data)
    service.commit(f"gates: [{gates}]", predictor="v2")
    service.reconcile()
    service.store(held=False, weight=50)
    service.settle()
    return service


@pytest.mark.parametrize(
    ("ingress_class", "metric"),
    [("istio", "istio_requests_total"), ("other", "http_server_request")],
)
def test_the_queue_proxy_stands_in_only_for_an_unknown_gateway(ingress_class, metric):
    (series,) = start_revision(LATENCY, ingress_class, "prometheus").state.series
    assert series.requests.startswith(metric)


@pytest.mark.parametrize(
    ("gates", "protocol", "remedy"),
    [
        (LATENCY, "none", "request-metrics-protocol"),
        (ERRORS, "prometheus", "below 10s"),
        ("{metric: latency, max: 10s}", "prometheus", "below 10s"),
        (LATENCY + ", {name: tail, metric: latency, max: 11s}", "prometheus", "below 10s"),
    ],
)
def test_the_queue_proxy_needs_a_gate_that_a_hanging_model_fails(gates, protocol, remedy):
    service = start_revision(gates, "other", protocol)
    assert (service.reason, service.progress.weight) == ("Configuration", 0)
    assert remedy in dict(service.outcome.findings[0].args)["remedy"]


@pytest.mark.parametrize(
    ("revision", "spec", "timeout"), [(20, 40, 20), (None, 40, 40), (None, None, 300)]
)
def test_a_request_to_a_revision_hangs_until_its_timeout(revision, spec, timeout):
    service = start_revision(LATENCY)
    service.patch(spec={"predictor": {"timeout": spec}})
    service.put(API, "Revision", "v2", spec={"timeoutSeconds": revision})
    service.reconcile()
    assert service.state.request_timeout == timeout


@pytest.mark.parametrize(
    ("provider", "mirror", "is_checked"),
    [("envoy", "next=10", True), ("envoy", "next=0", False), ("istio", "next=10", False)],
)
def test_a_step_of_zero_checks_shadow_traffic_that_the_gateway_counts(provider, mirror, is_checked):
    service = ManagedService("Standard", predictor="v1")
    service.settings = builders.settings(provider=provider)
    service.is_live = False  # so that the step begins without a first read
    service.annotate({PLAN_ANNOTATION: "steps: [{weight: 0}]\n", "ingressctl.dev/mirror": mirror})
    service.commit(GATE, canary="v2")
    assert (bool(service.state.plan.gates), service.reason) == (is_checked, None)


def test_a_query_for_the_built_in_gateway_stays_a_warning_on_an_unidentified_one():
    routes = builders.step(
        build_service(), builders.owned("Deployment", STABLE, AVAILABLE)
    ).output.objects
    plan = rollout_plans.parse(f"{STEPS}gates: [{OWN_QUERY}]")
    (finding,), _ = gate_metrics.check(build_scope(build_service(), *routes), plan, "next")
    assert not finding.is_minor


def test_the_longest_timeout_of_the_canarys_own_rules_applies():
    obj, deployments = (
        build_service(),
        [builders.owned("Deployment", name, AVAILABLE) for name in (STABLE, CANARY)],
    )
    scope = build_scope(obj, *deployments, provider="envoy")
    route = builders.reconcile(obj, *deployments, chosen=scope.reader.settings).routes[0]
    rule = next(rule for rule in route.groups[0].rules if len(rule.splits) > 1)
    stable = tuple(split for split in rule.splits if split.target.name == STABLE)
    rules = (
        replace(rule, timeout="70s", start_timeout="80s"),
        replace(rule, timeout="90s", splits=stable),
    )
    outcome = Outcome(routes=(replace(route, groups=(replace(route.groups[0], rules=rules),)),))
    assert (
        gate_metrics.add_series(scope, build_state(scope, GATE), outcome, "").request_timeout == 80
    )


@pytest.mark.parametrize("exists", [True, False])
def test_the_ingress_class_is_that_of_the_knative_service_if_it_exists(exists):
    service = Service(predictor="v1")
    service.put(
        API,
        *KNATIVE_SERVICE,
        meta={"annotations": {"networking.knative.dev/ingress-class": "other"}},
    )
    if not exists:
        service.objects.clear()
    _, obstacle = gate_metrics.check(
        service.build_scope(), rollout_plans.parse(STEPS + GATE), "predictor"
    )
    assert bool(obstacle) == exists


@pytest.mark.parametrize(
    ("limit", "texts"),
    [
        ("20s", ["checks 30s instead of 20s", "set max to 10s or 30s"]),
        ("300ms", ["checks 0.5s instead of 0.3s", "set max to 0.25s or 0.5s"]),
        ("100ms", []),
        ("2500ms", []),
        ("2h", []),
    ],
)
def test_a_limit_between_two_buckets_is_reported(limit, texts):
    plan = rollout_plans.parse(f"{STEPS}gates: [{{metric: latency, max: {limit}}}]")
    found, obstacle = gate_metrics.check(build_scope(build_service(), provider="istio"), plan, "")
    output = "".join(findings.format_message(item) + findings.format_help(item) for item in found)
    assert (len(found), obstacle) == (bool(texts), "")
    assert all(text in output for text in texts)


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_new_model_is_held_until_the_gates_have_seen_the_stable_version(mode):
    service = ManagedService(mode, predictor="v1")
    service.settings = builders.settings(provider="istio", lacks_prometheus=True)
    service.commit(GATE, **{"canary" if mode == "Standard" else "predictor": "v2"})
    state = service.state
    assert (state.progress.weight, state.progress.held, state.may_start) == (0, True, True)
    assert state.names["stable"] in state.stable_series[0].backend
    assert "istio-system/istio-ingressgateway" in map(str, state.gateways)

    stored = replace(state.progress, unreadable="no route to the pod")
    service.obj["status"] = rollouts.with_progress(service.obj["status"], stored)
    service.reconcile()
    subject = "metrics of the canary (IC7203): no route to the pod"
    assert service.state.wait == Wait(Reason.CONFIGURATION, subject)
    assert service.state.may_start
    (finding,) = rollout_results.check(service.obj, stored, service.build_reader())
    assert findings.format_message(finding).endswith("the canary: no route to the pod")
