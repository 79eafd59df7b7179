"""Incidents on a real node with the production values.

In each, another team's requests succeed, the right alert fires, and its runbook names the cause.
"""

import contextlib
import http.client
import ssl
from collections import Counter

import pytest

from e2e import charts, terminal
from e2e.addons import chart, manifests, monitoring
from e2e.bed import poll
from e2e.node import workloads
from e2e.node.workloads import build_model, build_predictor, build_service
from e2e.terminal import Terminal
from tests.tls import Authority

PROMETHEUS = "127.0.0.1:9099"
DOMAIN = "models.example.org"
KEY = "key-of-alice"
AUTHORITY = Authority()
UPGRADE = "helm upgrade ingressctl templates/chart -n ingressctl --reuse-values"
CONTROLLERS = ("-n", charts.NAMESPACE, "-l=app.kubernetes.io/component=controller")


def put_certificate(node, days):
    secret = AUTHORITY.issue_secret(charts.NAMESPACE, "models-tls", f"*.{DOMAIN}", days=days)
    manifests.apply(node, [secret])


def add_team(node, namespace):
    node.kubectl("create", "namespace", namespace)
    node.kubectl("create", "secret", "generic", "keys", "-n", namespace, f"--from-literal=a={KEY}")


def build_team_service(name, namespace="team-a", annotations=(), canary=None, **env):
    spec = {"predictor": build_model(**env) if canary else build_predictor(**env)}
    if canary:
        spec["canary"] = [{"trafficPercent": 20, "predictor": {"name": "next", **canary}}]
    annotations = {"ingressctl.dev/api-keys": "keys", **dict(annotations)}
    return build_service(name, spec, namespace=namespace, annotations=annotations)


def send(service="iris-team-a", address=manifests.LOAD_BALANCER, port=443):
    """Return the status of a request on a new connection, or 0 if there is none."""
    host, context = f"{service}.{DOMAIN}", ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection(address, port, timeout=10, context=context)
    with contextlib.closing(connection), contextlib.suppress(OSError):
        connection.request("POST", "/", "{}", {"Host": host, "x-api-key": KEY})
        return connection.getresponse().status
    return 0


def wait_for_status(service, status):
    def is_steady():
        return {send(service) for _ in range(10)} == {status}

    poll.until(f"{service} answers {status}", is_steady, seconds=workloads.SECONDS, interval=1)


def list_alerts(severity=".+"):
    found = monitoring.query(f'ALERTS{{alertstate="firing", severity=~"{severity}"}}', PROMETHEUS)
    return {item.labels["alertname"].removeprefix("Ingressctl"): item.labels for item in found}


def wait_for_alert(name, *services):
    """Send requests to the services until the alert fires, and return its labels."""

    def get_labels():
        for service in services:
            send(service)
        return list_alerts().get(name)

    return poll.until(f"the alert {name} fires", get_labels, seconds=120, interval=0.5)


def run_prometheus(node):
    chart.wait_for_release(node, seconds=workloads.SECONDS)
    return monitoring.run(node, PROMETHEUS, alert_delay="5s")


@pytest.fixture(scope="module")
def shell(node):
    shell = Terminal(node)
    monitoring.add_crds(node)
    add_team(node, "team-a")
    node.kubectl("create", "namespace", charts.NAMESPACE)
    put_certificate(node, days=30)
    crds, install, wait = terminal.read_commands("Standalone")[0].splitlines()
    flags = "-f templates/chart/values/production.yaml --set gateway.drain.delaySeconds=1"
    shell.run(f"{crds}\n{install} {flags}\n{wait}")
    manifests.expose(node, charts.NAMESPACE, "ingressctl-gateway")
    workloads.apply_and_wait(node, build_team_service("iris"))
    wait_for_status("iris-team-a", 200)
    return shell


def test_three_pods_share_a_limit(node, shell):
    limit = {"ingressctl.dev/rate-limit": "60/hour shared"}
    workloads.apply_and_wait(node, build_team_service("limited", annotations=limit))
    pods = node.list_pods("-n", charts.NAMESPACE, "-l=app.kubernetes.io/component=gateway")
    addresses = [pod["status"]["podIP"] for pod in pods]
    statuses = Counter(send("limited-team-a", address, 8443) for address in addresses * 60)
    print(f"responses of {len(pods)} pods with a limit of 60: {dict(statuses)}")
    assert (len(pods), set(statuses)) == (3, {200, 429})
    assert 48 <= statuses[200] <= 72
    node.kubectl("delete", "isvc/limited", "-n=team-a")


def test_a_team_is_added_without_a_restart_and_its_deletion_stops_no_other(node, shell):
    before = node.kubectl("get", "pods", *CONTROLLERS, "-o=name")
    add_team(node, "team-b")
    shell.run(f"{UPGRADE} --set 'gateway.secretNamespaces={{team-a,team-b}}'")
    workloads.apply_and_wait(node, build_team_service("rose", "team-b"))
    wait_for_status("rose-team-b", 200)
    assert node.kubectl("get", "pods", *CONTROLLERS, "-o=name") == before

    shell.run("kubectl delete namespace team-b --timeout=5m")
    node.kubectl("delete", "pods", *CONTROLLERS, "--wait=false")
    node.kubectl("rollout", "restart", "deployment/ingressctl-gateway", "-n", charts.NAMESPACE)
    with run_prometheus(node):
        assert wait_for_alert("NamespaceUnreadable")["exported_namespace"] == "team-b"
        assert (send(), send("rose-team-b")) == (200, 404)
        workloads.apply_and_wait(
            node, build_team_service("iris", VERSION="v2")
        )  # needs the webhooks
        assert not list_alerts("critical")
    (finding,) = shell.check()
    assert "secrets in namespace team-b" in finding["message"]
    shell.run(f"{UPGRADE} --set 'gateway.secretNamespaces={{team-a}}'")
    assert shell.check() == []


def test_a_canary_that_never_starts_is_a_warning(node, shell):
    with run_prometheus(node):
        workloads.apply_and_wait(node, build_team_service("stuck", canary=build_model(CRASH="1")))
        wait_for_status("stuck-team-a", 200)
        alert = wait_for_alert("CanaryNotServing", "stuck-team-a")
        assert (alert["name"], alert["variant"], list_alerts("critical")) == ("stuck", "next", {})
        command = "ingressctl canary stuck status -n team-a"
        poll.until("it has failed", lambda: "Failed (" in shell.run(command), seconds=60)


def test_a_service_with_a_canary_but_no_pods_is_critical(node, shell):
    with run_prometheus(node):
        model = build_team_service("stuck", canary=build_model(CRASH="1"), CRASH="1")
        manifests.apply(node, [model])
        shell.run("kubectl delete deployment -n team-a stuck-predictor")
        assert wait_for_alert("RouteNotReady")["route"] == "stuck"
        assert wait_for_alert("RequestsFailing", "stuck-team-a")["name"] == "stuck"
        assert send() == 200
    assert " is not ready: " in shell.run("ingressctl describe isvc/stuck -n team-a")
    node.kubectl("delete", "isvc/stuck", "-n=team-a")


def test_a_model_that_answers_only_500_is_critical(node, shell):
    workloads.apply_and_wait(node, build_team_service("broken", STATUS="500"))
    with run_prometheus(node):
        alert = wait_for_alert("RequestsFailing", "broken-team-a", "iris-team-a")
        assert (alert["name"], alert["severity"], send()) == ("broken", "critical", 200)
        command = f"ingressctl canary broken status -n team-a --prometheus-url http://{PROMETHEUS}"
        titles, stable = (line.split() for line in shell.run(command).splitlines()[2:4])
        assert stable[titles.index("ERRORS")] == "100%"
    node.kubectl("delete", "isvc/broken", "-n=team-a")


def test_a_certificate_is_reported_before_and_after_it_expires(node, shell):
    with run_prometheus(node):
        for days, alert, text in ((3, "Expiring", "expires on"), (-1, "Expired", "expired on")):
            put_certificate(node, days)
            assert wait_for_alert(f"Certificate{alert}")["secret"] == "models-tls"
            (finding,) = shell.check()
            assert text in finding["message"]
    put_certificate(node, days=30)


def test_no_gateway_pod_is_critical(node, shell):
    with run_prometheus(node):
        node.kubectl("scale", "deployment/ingressctl-gateway", "-n=ingressctl", "--replicas=0")
        assert wait_for_alert("GatewayDown")["severity"] == "critical"
    (finding,) = shell.check()
    assert (finding["code"], "ingressctl-gateway" in finding["help"]) == ("IC5702", True)
    assert "may not be serving: the gateway" in shell.run("ingressctl describe isvc/iris -n team-a")
