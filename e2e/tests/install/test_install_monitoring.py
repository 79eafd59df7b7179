"""The monitoring page of the manual: Prometheus evaluates the chart's alerts and dashboard."""

import json
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from e2e import charts, rollout_gates, second_hop, terminal
from e2e.addons import chart, manifests, monitoring
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.knative import client
from e2e.mesh import scenarios
from e2e.mesh.scenarios import build_model, fetch
from ingressctl.api.kserve import rollouts

PARTS = (beds.CONTROLLERS,)
PAGE = terminal.ROOT / "docs" / "operations" / "monitoring.md"
VARIABLES = {"$namespace": "default", "$service": ".+", "$__rate_interval": "1m"}
UNPROVOKED = {
    "IngressctlGatewayNotConfigured",
    "IngressctlListFailing",
    "IngressctlMassChangeHeld",
    "IngressctlWebhookCertificateExpiring",
}
ON_THE_NODE = {
    "IngressctlCanaryNotServing",
    "IngressctlCertificateExpired",
    "IngressctlCertificateExpiring",
    "IngressctlGatewayDown",
    "IngressctlNamespaceUnreadable",
}
"""The alerts that test_node_incidents.py provokes. A starting canary may make one pending here."""
BRIEF = {"IngressctlRollbackStuck"}
"""Pending only if Prometheus scrapes in the moment that a rollback takes."""


@pytest.fixture(scope="module")
def shell(bed, pods):
    values = bed.folder / "monitoring.yaml"
    values.write_text(terminal.read_block("Enable monitoring", "yaml", PAGE))
    monitoring.add_crds(bed)
    flags = f"-f {values} --set prometheusUrl={monitoring.URL},gateway.replicas=1,gateway.workers=1"
    shell = scenarios.install(bed, terminal.SCALE_TO_ZERO, flags)
    manifests.expose(bed, charts.NAMESPACE, "ingressctl-gateway")
    chart.wait_for_release(bed)
    with monitoring.run(bed):
        yield shell


def list_rules(bed):
    rule = json.loads(bed.kubectl("get", "prometheusrule/ingressctl", "-n=ingressctl", "-o=json"))
    return {item["alert"]: item["expr"] for item in rule["spec"]["groups"][0]["rules"]}


def list_alerts(state=".+", period="1s"):
    found = monitoring.query(f'last_over_time(ALERTS{{alertstate=~"{state}"}}[{period}])')
    return {item.labels["alertname"] for item in found}


def wait_for_alerts(*names, state=".+"):
    poll.until(
        f"the alerts {names}", lambda: set(names) <= list_alerts(state), seconds=90, interval=0.5
    )


def list_dashboard_queries(shell):
    shell.run(terminal.read_block("Dashboard", "sh", PAGE))
    dashboard = json.loads((shell.folder / "dashboard.json").read_text())
    queries = [
        target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", ())
    ]
    _, namespaces, _ = dashboard["templating"]["list"]
    selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", namespaces["query"]).groups()
    for name, value in VARIABLES.items():
        queries = [item.replace(name, value) for item in queries]
    return [*queries, f'count by ({label}) ({selector[:-1]}, {label}="default"}})']


def test_a_healthy_release_with_a_stopped_service_raises_no_alert(bed, shell):
    second_hop.deploy(shell, "healthy", "Knative", predictor={"model": build_model("v1")})
    second_hop.deploy(shell, "stopped", "Standard", predictor={"model": build_model("v1")})
    bed.kubectl("annotate", "isvc/stopped", "serving.kserve.io/stop=true")
    bed.kubectl("wait", "isvc/stopped", "--for=condition=Stopped")
    assert fetch("healthy-default.example.com")[0] == 200
    poll.until("no alert is active", lambda: not list_alerts(period="3s"), seconds=30, interval=1)
    for name in UNPROVOKED:
        measured, _ = re.split(r" (?:[<>]|==) ", list_rules(bed)[name])
        assert monitoring.query(measured), name


def test_an_upgrade_cannot_remove_the_activator_of_a_live_service(bed, shell):
    upgrade = "helm upgrade ingressctl templates/chart -n ingressctl --dry-run=server"
    upgrade += " -f templates/chart/values/standalone.yaml"
    refusal = shell.run(f"! {upgrade} 2>&1")
    assert "would remove the activator" in refusal
    assert "Service/default/healthy-predictor. Set knativeServing.enabled=true" in refusal
    shell.run(f"{upgrade} --set 'allowRemoval={{activator}}'")

    shell.run(terminal.read_commands("Change a setting")[0])
    command = terminal.read_block("Change a setting", "sh").strip()
    assert "name: ingressctl-activator" in shell.run(f"{command} --dry-run=server")


def test_faults_raise_their_alerts_and_every_panel_has_data(bed, shell):
    _start_from_zero(bed, shell)
    _overload_a_revision(bed)
    wait_for_alerts("IngressctlAutoscalerLimited", "IngressctlActivatorRequestsFailing")

    lost = {"predictor": {"model": {**build_model("v1"), "modelFormat": {"name": "unknown"}}}}
    metadata = {"name": "lost", "namespace": "default"}
    kind = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
    manifests.apply(bed, [{**kind, "metadata": metadata, "spec": lost}])
    wait_for_alerts("IngressctlRouteNotReady", "IngressctlErrorFindings")

    rollout = rollout_gates.Rollout(bed, shell, "bad", "Standard")
    with rollout.serve():
        assert rollout.run("broken", STATUS="500").phase == "RolledBack"
        wait_for_alerts("IngressctlRolloutRolledBack", state="firing")
        queries = list_dashboard_queries(shell)
        # `>= 0` drops NaN. A panel is a graph, so it has data if any recent point has.
        assert not [
            item
            for item in queries
            if not monitoring.query(f"count_over_time((({item}) >= 0)[2m:1s])")
        ]
    poll.until(
        "the alert has ended with its service",
        lambda: "IngressctlRolloutRolledBack" not in list_alerts(period="3s"),
        seconds=30,
        interval=1,
    )
    _bypass_a_plan(bed, shell)
    wait_for_alerts("IngressctlRolloutBypassed")
    chart.check_controllers(bed)

    bed.kubectl("scale", "deployment/ingressctl", "-n", charts.NAMESPACE, "--replicas=0")
    wait_for_alerts(
        "IngressctlNoLeader", "IngressctlControllerDown", "IngressctlActivatorDisconnected"
    )
    optional = ON_THE_NODE | BRIEF
    assert list_alerts(period="1h") - optional == list_rules(bed).keys() - UNPROVOKED - optional


def _start_from_zero(bed, shell):
    probe = {"httpGet": {"path": "/ready", "port": 8080}}
    model = build_model("v1", env=[{"name": "READY_AFTER", "value": "2"}], readinessProbe=probe)
    second_hop.deploy(shell, "cold", "Knative", predictor={"model": model, "minReplicas": 0})
    scenarios.wait_for_zero_pods(bed, "cold")
    assert [fetch("cold-default.example.com")[0] for _ in range(3)] == [200] * 3
    name = "ingressctl_activator_last_cold_start_seconds"
    (start,) = poll.until("the start is scraped", lambda: monitoring.query(name), seconds=30)
    assert (start.labels["revision"], start.value >= 2) == ("cold-predictor-00001", True)
    assert monitoring.query("ingressctl_activator_cold_start_seconds_count")[0].value == 1


def _overload_a_revision(bed):
    """One slot and a short timeout cannot serve four clients."""
    bed.kubectl("create", "namespace", client.NAMESPACE)
    scale = {**client.ONE_POD, "autoscaling.knative.dev/max-scale": "1"}
    service = client.build_service("busy", "v1", annotations=scale)
    service["spec"]["template"]["spec"] |= {"containerConcurrency": 1, "timeoutSeconds": 3}
    client.deploy(bed, service)
    host = f"busy-{client.NAMESPACE}.example.com"
    with ThreadPoolExecutor(4) as pool:
        statuses = set(pool.map(lambda _: fetch(host, "/slow?seconds=2")[0], range(16)))
    assert 504 in statuses


def _bypass_a_plan(bed, shell):
    """No plan can hold back a runtime's edit from a Standard-mode canary that has all traffic."""
    rollout = rollout_gates.Rollout(bed, shell, "bypassed", "Standard")
    rollout.annotations[rollouts.PLAN_ANNOTATION] = "steps: [{weight: 100}]"
    predictor = {"model": build_model("v1")}
    second_hop.deploy(shell, "bypassed", "Standard", rollout.annotations, predictor=predictor)
    assert rollout.run("good").phase == "Succeeded"
    env = [{"name": "EDITED", "value": "true"}]
    patch = json.dumps([{"op": "add", "path": "/spec/containers/0/env", "value": env}])
    bed.kubectl("patch", "clusterservingruntime/echo", "--type=json", "-p", patch)
