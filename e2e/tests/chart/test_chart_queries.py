"""Prometheus evaluates the chart's queries for gateways and outages that no cluster test has."""

import json
import subprocess

import pytest
import yaml

from e2e import charts
from e2e.bed import helm

CONTROLLER = 'namespace="ingressctl",job="ingressctl-metrics"'
GATEWAY = 'namespace="ingressctl",job="ingressctl/ingressctl-gateway"'
SERVICE = f'ingressctl_service_ready{{{CONTROLLER},exported_namespace="a",name="iris"}}'
MONITORING = {
    name: {"enabled": True}
    for name in ("serviceMonitor", "podMonitor", "prometheusRule", "grafanaDashboard")
}
RESPONSES = {
    "standalone": f'envoy_gateway_responses{{{GATEWAY},route="g/Kind/a/NAME#rule",code="CODE"}}',
    "istio": 'istio_requests_total{reporter="source",destination_service_namespace="a",'
    'destination_service_name="NAME",response_code="CODE"}',
    "envoy-gateway": 'envoy_cluster_upstream_rq{envoy_cluster_name="httproute/a/NAME/rule/0",'
    'envoy_response_code="CODE"}',
}


@pytest.fixture(autouse=True, scope="module")
def _require_helm():
    charts.require_helm()


def render(setup):
    return charts.render({**helm.load_values(setup), **MONITORING})


def list_panels(objects, service=".+"):
    config_map = charts.find_object(objects, "ConfigMap", "ingressctl-ingressctl-dashboard")
    (text,) = config_map["data"].values()
    for name, value in {"$namespace": ".+", "$service": service, "$__rate_interval": "1m"}.items():
        text = text.replace(name, value)
    return {panel["title"]: panel for panel in json.loads(text)["panels"] if "targets" in panel}


def find_request_alert(objects):
    (group,) = charts.find_object(objects, "PrometheusRule", "ingressctl")["spec"]["groups"]
    return next(rule for rule in group["rules"] if rule["alert"] == "IngressctlRequestsFailing")


def evaluate(tmp_path, series, expected):
    """Assert each query's samples, given by labels, after five minutes of these series."""
    inputs = [{"series": name, "values": values} for name, values in series.items()]
    checks = [
        {
            "expr": query,
            "eval_time": "5m",
            "exp_samples": [{"labels": key, "value": value} for key, value in samples.items()],
        }
        for query, samples in expected.items()
    ]
    case = {"interval": "10s", "input_series": inputs, "promql_expr_test": checks}
    (tmp_path / "test.yaml").write_text(yaml.safe_dump({"tests": [case]}))
    command = ["promtool", "test", "rules", tmp_path / "test.yaml"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("setup", RESPONSES)
def test_failing_requests_raise_an_alert_and_refused_ones_do_not(tmp_path, setup):
    objects = render(setup)
    alert = find_request_alert(objects)
    responses = [
        ("iris", "200"),
        ("iris", "500"),
        ("rose-predictor", "401"),
        ("rose-predictor", "429"),
    ]
    responses += [("iris-v2-predictor", "0")]
    if setup != "standalone":
        responses += [("shop", "500")]  # not a model
    series = {
        RESPONSES[setup].replace("NAME", name).replace("CODE", code): "0+10x40"
        for name, code in responses
    }
    (codes,) = list_panels(objects, "rose")["Responses by status code"]["targets"]
    expected = {
        alert["expr"]: {
            '{exported_namespace="a",name="iris"}': 0.5,
            '{exported_namespace="a",name="iris-v2-predictor"}': 1,
        },
        f"round({codes['expr']})": {'{code="401"}': 1, '{code="429"}': 1},
    }
    evaluate(tmp_path, {SERVICE: "1x40", **series}, expected)


@pytest.mark.parametrize("setup", RESPONSES)
def test_without_data_no_panel_shows_health(tmp_path, setup):
    expected = {}
    for panel in list_panels(render(setup)).values():
        defaults = panel["fieldConfig"]["defaults"]
        assert defaults.get("noValue", "No data") == "No data"
        for target in panel["targets"]:
            is_count = target["expr"].endswith("or vector(0)")
            expected[target["expr"]] = {"{}": 0} if is_count else {}
            if is_count:
                colors = [
                    step["color"] for step in defaults["thresholds"]["steps"] if not step["value"]
                ]
                assert colors == ["red"]
    evaluate(tmp_path, {f"up{{{CONTROLLER}}}": "0x40"}, expected)


def test_the_table_of_unready_services_says_none_only_if_all_are_ready(tmp_path):
    (target,) = list_panels(render("standalone"))["Services that are not ready"]["targets"]
    evaluate(tmp_path, {SERVICE: "1x40"}, {target["expr"]: {'{name="None"}': 1}})
    unready = {'{exported_namespace="a",name="iris"}': 0}
    evaluate(tmp_path, {SERVICE: "0x40"}, {target["expr"]: unready})


def test_envoy_gateways_abandoned_requests_raise_an_alert(tmp_path):
    rates = {  # sent, answered and reset
        "hanging": (10, 0, 10),
        "half": (20, 10, 10),
        "cancelled-streams": (10, 10, 10),
        "slow": (20, 10, 0),
    }
    series = {SERVICE: "1x40"}
    for name, (sent, answered, reset) in rates.items():
        cluster = f'envoy_cluster_name="httproute/a/{name}-predictor/rule/0"'
        series[f"envoy_cluster_upstream_rq_total{{{cluster}}}"] = f"0+{sent}x40"
        series[f"envoy_cluster_upstream_rq_tx_reset{{{cluster}}}"] = f"0+{reset}x40"
        if answered:
            responses = f'envoy_cluster_upstream_rq{{{cluster},envoy_response_code="200"}}'
            series[responses] = f"0+{answered}x40"
    expected = {
        '{exported_namespace="a",name="hanging-predictor"}': 1,
        '{exported_namespace="a",name="half-predictor"}': 0.5,
    }
    evaluate(tmp_path, series, {find_request_alert(render("envoy-gateway"))["expr"]: expected})


def test_a_service_without_endpoints_raises_an_alert_while_envoy_gateway_fails_requests(tmp_path):
    query = find_request_alert(render("envoy-gateway"))["expr"]
    series = {SERVICE: "0x40", SERVICE.replace("_ready", "_without_endpoints"): "1x40"}
    labels = 'envoy_response_code_class="5",envoy_http_conn_manager_prefix="http-10080"'
    failures = f"envoy_http_downstream_rq_xx{{{labels}}}"
    evaluate(tmp_path, {**series, failures: "7x40"}, {query: {}})
    expected = {'{exported_namespace="a",name="iris"}': 1}
    evaluate(tmp_path, {**series, failures: "0+10x40"}, {query: expected})


def test_a_rollback_is_announced_only_once_the_traffic_has_gone(tmp_path):
    (group,) = charts.find_object(render("rollouts"), "PrometheusRule", "ingressctl")["spec"][
        "groups"
    ]
    queries = {rule["alert"]: rule["expr"] for rule in group["rules"]}
    stages = {
        "IngressctlRolloutRolledBack": "RolledBack",
        "IngressctlRollbackStuck": "RollingBack",
        "IngressctlRolloutBypassed": "Bypassed",
    }
    series = {
        f'ingressctl_rollout_stage{{{CONTROLLER},name="{stage}",stage="{stage}"}}': "1x40"
        for stage in ("Serving", *stages.values())
    }
    regrowing = f'{CONTROLLER},name="regrowing",stage="RollingBack",wait="Pods"'
    series[f"ingressctl_rollout_stage{{{regrowing}}}"] = "1x40"
    series[f'ingressctl_rollout_bypassed{{{CONTROLLER},name="Bypassed"}}'] = "1x40"
    expected = {
        queries[alert]: {f'{{namespace="ingressctl",name="{stage}"}}': 1}
        for alert, stage in stages.items()
    }
    evaluate(tmp_path, series, expected)
