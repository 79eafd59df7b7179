"""Built-in gates select the canary's series by gateway, or report that there are none."""

import pytest

from ingressctl.api.refs import kind_of, ref_of
from ingressctl.core import findings
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import Service
from ingressctl.providers.gateway_api.envoy_gateway import cluster_metrics
from tests.unit.plan.simulate.gated_rollouts import BUILT_IN, reconcile, start
from tests.unit.plan.simulate.rollout_states import NEW_MODEL, PLAN, annotate, progress, store
from tests.unit.plan.simulate.simulation import Simulation, canaries, service

OWN_QUERY = PLAN + (
    """gates: [{name: a, max: 1, query: 'x{envoy_cluster_name=~"${namespace}/${canary}_.*"}'}]"""
)
ENVOY_GATEWAY = {"gatewayImplementation": "envoy-gateway"}


def list_series(cluster):
    return [item.requests for item in reconcile(cluster).outcome.rollout.series]


def list_findings(cluster):
    found = (finding for finding in reconcile(cluster).findings if finding.code == "IC7203")
    return [f"{findings.get_level(item)}: {findings.format_message(item)}" for item in found]


def report_controller(cluster, name):
    for route in [obj for obj in cluster.snapshot if kind_of(obj) == HTTP_ROUTE]:
        conditions = [{"type": item, "status": "True"} for item in ("Accepted", "ResolvedRefs")]
        parents = [
            {"parentRef": parent, "controllerName": name, "conditions": conditions}
            for parent in route["spec"]["parentRefs"]
        ]
        cluster.patch({"status": {"parents": parents}}, ref_of(route))


@pytest.mark.parametrize(
    ("provider", "ingress", "selector"),
    [
        ("envoy", {}, '"team-a/iris-c0-predictor([:_].*)?"'),
        ("istio", {}, r'destination_service=~"iris-c0-predictor\\.team-a\\.svc\\..*"'),
        ("contour", {}, '"team-a_iris-c0-predictor_[0-9]+"'),
        ("gateway_api", ENVOY_GATEWAY, '"httproute/team-a/iris/rule/0/backend/1"'),
    ],
)
def test_series_of_a_standard_canary(provider, ingress, selector):
    cluster = start(provider, **ingress)
    assert any(selector in item for item in list_series(cluster)), list_series(cluster)
    assert (progress(cluster).weight, list_findings(cluster)) == (10, [])


@pytest.mark.parametrize(
    ("controller", "selector"),
    [
        ("istio.io/gateway-controller", "istio_requests_total"),
        ("gateway.envoyproxy.io/gatewayclass-controller", "/backend/1"),
    ],
)
def test_route_status_identifies_the_gateway(controller, selector):
    cluster = start("gateway_api")
    (notice,) = list_findings(cluster)
    assert notice.startswith("info: ")
    report_controller(cluster, controller)
    assert {selector in item for item in list_series(cluster)} == {True}
    assert (progress(cluster).weight, list_findings(cluster)) == (10, [])


def test_rollout_does_not_start_without_metrics():
    cluster = Simulation(service(), "gateway_api")
    report_controller(cluster, "traefik.io/gateway-controller")
    annotate(cluster, BUILT_IN)
    (warning,) = list_findings(cluster)
    assert warning.startswith("warning: gate error-rate cannot measure the canary: Gateway ")
    cluster.patch({"spec": {"canary": canaries(20)}})
    assert (progress(cluster).weight, progress(cluster).held) == (0, True)
    assert not reconcile(cluster).outcome.rollout.may_start
    annotate(cluster, PLAN + "gates: [{name: a, query: up, min: 1}]")
    assert list_findings(cluster) == []
    assert reconcile(cluster).outcome.rollout.may_start


def test_query_for_the_built_in_gateway_is_reported_elsewhere():
    assert list_findings(start("envoy", OWN_QUERY)) == []
    for cluster in (start("istio", OWN_QUERY), start("gateway_api", OWN_QUERY, **ENVOY_GATEWAY)):
        (warning,) = list_findings(cluster)
        assert "a healthy canary is rolled back" in warning


def test_only_built_in_gates_separate_the_backends():
    def has_filters():
        return "X-Ingressctl-Counted" in repr(cluster.specs)

    cluster = start("gateway_api", PLAN, **ENVOY_GATEWAY)
    assert not has_filters()
    annotate(cluster, BUILT_IN)
    assert has_filters()
    store(cluster, step=3, weight=100)
    assert {"/backend/1" in item for item in list_series(cluster)} == {True}
    annotate(cluster, None)
    assert not has_filters()


def test_step_without_traffic_skips_built_in_gates():
    plan = "steps: [{weight: 0}, {weight: 100}]\n" + BUILT_IN.removeprefix(PLAN)
    assert reconcile(start("envoy", plan)).outcome.rollout.plan.gates == ()


@pytest.mark.parametrize(
    ("provider", "ingress", "selector"),
    [
        ("envoy", {}, "iris-c0"),
        ("gateway_api", ENVOY_GATEWAY, "/rule/0-mirror-"),
        ("istio", {}, ""),
    ],
)
def test_shadow_traffic_is_judged_where_it_is_reported(provider, ingress, selector):
    plan = "steps: [{weight: 0}, {weight: 100}]\n" + BUILT_IN.removeprefix(PLAN)
    cluster = start(provider, plan, **ingress)
    cluster.patch({"metadata": {"annotations": {"ingressctl.dev/mirror": "c0"}}})
    assert bool(reconcile(cluster).outcome.rollout.plan.gates) == bool(selector)
    assert selector in "".join(list_series(cluster))


def test_gates_know_the_stable_version_and_the_timeout():
    cluster = start("envoy")
    state = reconcile(cluster).outcome.rollout
    assert "team-a/iris-predictor" in state.stable_series[0].client_errors
    assert state.request_timeout == 60
    cluster.patch({"spec": {"predictor": {"timeout": 5}}})
    assert reconcile(cluster).outcome.rollout.request_timeout == 5


@pytest.mark.parametrize(
    ("own", "limit"), [("", 0.5), (", {metric: client-error-rate, max: 1}", 1)]
)
def test_a_limit_on_errors_implies_one_on_client_errors(own, limit):
    cluster = start("envoy", BUILT_IN.removesuffix("]") + own + "]")
    _, gate = reconcile(cluster).outcome.rollout.plan.gates
    assert (gate.metric, gate.max) == ("client-error-rate", limit)


def test_series_of_a_revision():
    cluster = Simulation(service("Knative"))
    annotate(cluster, BUILT_IN)
    cluster.patch({"spec": {"predictor": NEW_MODEL}})
    (series,) = list_series(cluster)
    assert 'destination_service=~"iris-predictor-00002' in series
    assert progress(cluster).weight == 10


def test_a_rule_without_filters_is_also_counted_in_a_merged_cluster():
    def list_selectors(*clusters):
        series = cluster_metrics.select_series(Service("ml", "iris"), clusters)
        return " ".join(item.requests for item in series)

    assert '"service/ml/iris/.*"' in list_selectors("httproute/ml/iris/rule/0")
    assert "service/" not in list_selectors("httproute/ml/iris/rule/0/backend/1")
