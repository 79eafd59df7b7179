"""The production page works as written on a real node, starting from the first model.

The tests are the page's steps, in order. Velero does not run, so its requests are imitated.
"""

import json

import pytest

from e2e import charts, terminal, velero
from e2e.addons import chart, manifests, monitoring
from e2e.bed import poll
from e2e.node import workloads
from e2e.terminal import Terminal

PAGE = terminal.ROOT / "docs" / "install" / "production.md"
TEAM = "team-a"
HOST = "iris-team-a.models.example.org"
PROMETHEUS = "127.0.0.1:9099"
PREREQUISITES = """
openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt \
    -subj /CN=models -addext 'subjectAltName=DNS:*.models.example.org'
git config --global user.name Test
git config --global user.email test@example.org
"""


@pytest.fixture(scope="module")
def shell(node):
    """A terminal after the first-model page, with a certificate that curl trusts."""
    shell = Terminal(node)
    shell.run(terminal.read_commands("Standalone")[0])
    manifests.expose(node, charts.NAMESPACE, "ingressctl-gateway")
    (shell.folder / "iris.yaml").write_text(terminal.read_block("Serve a model", "yaml"))
    shell.run(terminal.read_commands("Serve a model")[0])
    monitoring.add_crds(node)
    shell.run(PREREQUISITES)
    shell.environment["CURL_CA_BUNDLE"] = str(shell.folder / "tls.crt")
    return shell


def send(shell, url, *flags):
    """Return the status of a request to the gateway."""
    curl = "curl -sS --connect-to ::$address: -o /dev/null -w '%{http_code}'"
    return int(shell.run(" ".join([curl, url, *flags])))


def check_protection(shell):
    url = f"https://{HOST}/v1/models/iris"
    poll.until("the key works", lambda: send(shell, url, '-H "x-api-key: $KEY"') == 200, seconds=90)
    assert send(shell, url) == 401
    assert send(shell, url.replace("https", "http")) == 308


def test_the_domain_certificate_and_replicas_are_applied(node, shell):
    shell.run(terminal.read_commands("The values file", PAGE)[0])
    address = shell.run(terminal.read_commands("1. Domain", PAGE)[0]).strip()
    assert address == manifests.LOAD_BALANCER
    shell.environment["address"] = address
    shell.run(terminal.read_commands("2. Certificate", PAGE)[0])
    shell.run(terminal.read_commands("3. Replicas", PAGE)[0])
    ready = "-o=jsonpath={.items[*].status.readyReplicas}"
    assert node.kubectl("get", "deployments", "-n", charts.NAMESPACE, ready) == "2 3"
    assert len(node.kubectl("get", "pdb", "-n", charts.NAMESPACE, "-o=name").split()) == 2


def test_a_model_needs_its_key(shell):
    manifest = terminal.read_block("4. API keys", "yaml", PAGE)
    (shell.folder / "serving" / "iris.yaml").write_text(manifest)
    script, documented = terminal.read_commands("4. API keys", PAGE)
    *output, key = shell.run(f"{script}\necho\necho $KEY").splitlines()
    assert output[-2:] == documented.splitlines()
    shell.environment["KEY"] = key
    check_protection(shell)


def test_the_tenant_policy_closes_the_first_model_and_limits_the_team(node, shell):
    assert "IC2701" in {finding["code"] for finding in shell.check()}
    for host in ("iris-default.example.com", "iris-default.models.example.org"):
        assert send(shell, f"http://{host}/v1/models/iris") == 404
    shell.run(terminal.read_commands("5. Tenants", PAGE)[0])
    assert shell.check() == []
    as_team = f"--as=member --as-group={TEAM}"
    shell.run(f"kubectl replace --dry-run=server -f <(kubectl get -n {TEAM} isvc -oyaml) {as_team}")
    for command in ("check", "describe isvc/iris", "get routes"):
        lines = shell.run(f"ingressctl {command} -n {TEAM} {as_team} 2>&1").splitlines()
        assert not [line for line in lines if line.startswith(("error", "warning"))], lines
        assert sum(line.startswith("notice: cluster:") for line in lines) == 1, lines
    assert shell.run(f"kubectl auth can-i get secrets -n ingressctl {as_team} || true") == "no\n"


def test_prometheus_scrapes_every_pod_and_has_no_alert(node, shell):
    listed = shell.run(terminal.read_commands("6. Monitoring", PAGE)[0])
    assert all(word in listed for word in ("servicemonitor", "podmonitor", "rule", "dashboard"))
    chart.wait_for_release(node, seconds=workloads.SECONDS)
    with monitoring.run(node, PROMETHEUS):
        assert len(monitoring.query("up == 1", PROMETHEUS)) == 5
        poll.until(
            "no alert is pending", lambda: not monitoring.query("ALERTS", PROMETHEUS), seconds=60
        )


def test_the_gate_passes_until_the_keys_are_removed(shell):
    script, _ = terminal.read_commands("7. The pull request check", PAGE)
    shell.run(script)
    shell.run("sed -i '/ingressctl.dev/d' ~/serving/iris.yaml")
    gate = f"KUBECONFIG=/nonexistent {script.splitlines()[-1]}"
    shell.run(f"{gate} -o json > findings.json && exit 1 || test $? = 1")
    findings = json.loads((shell.folder / "findings.json").read_text())["introduced"]
    assert {"IC8005", "IC3501"} <= {finding["code"] for finding in findings}
    shell.run("git -C ~/serving checkout -q .")


def test_a_restored_namespace_keeps_its_keys(node, shell):
    workloads.check_pods(node)
    labels = json.loads(node.kubectl("get", "namespace", TEAM, "-o=json"))["metadata"]["labels"]
    backup = velero.back_up(node, TEAM)
    shell.run(f"kubectl delete namespace {TEAM} --timeout=5m")
    metadata = {"name": TEAM, "labels": labels}
    manifests.apply(node, [{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}])
    velero.restore(node, backup)
    workloads.wait_until_ready(node, "isvc", "iris", TEAM)
    check_protection(shell)
    assert shell.check() == []
