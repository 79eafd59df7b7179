"""The manual's commands show what a Helm upgrade would do to a cluster's traffic."""

import pytest

from e2e import charts, terminal
from e2e.bed import ports
from e2e.bed.bed import CRDS
from e2e.controllers import Controller
from e2e.raw_services import available, eventually, get

PARTS = (CRDS,)
GUIDE = terminal.ROOT / "docs/guides/preview.md"
SCRIPT = terminal.read_commands("Preview a Helm upgrade", GUIDE)[0]
NEW_DOMAIN = "configuration.ingress.ingressDomain=models.example.org"


@pytest.fixture(scope="module")
def shell(bed):
    """Install the chart without its pods, and let a controller make one service ready."""
    charts.require_helm()
    shell = terminal.Terminal(bed)
    shell.run(f"""
        helm install ingressctl templates/chart -n ingressctl --create-namespace \\
            -f templates/chart/values/standalone.yaml --set webhook.failurePolicy=Ignore
        kubectl create namespace team-a
        sed 's/namespace: default/namespace: team-a/' {terminal.ROOT}/examples/model.yaml |
            kubectl apply -f -
    """)
    xds, gateway = ports.allocate(2)
    flags = (
        *("--config-namespace=ingressctl", "--write=routes,workloads", "--no-knative"),
        *("--providers=envoy", "--provider=envoy", "--no-leader-elect", "--settle-seconds=0"),
        *(f"--xds-port={xds}", f"--gateway-port={gateway}"),
    )
    log = bed.logs / "controller.log"
    controller = Controller(bed, flags, kubeconfig=bed.kubeconfig, log=log, environment={})
    controller.start()
    bed.processes.append(controller)
    eventually("the Deployment exists", lambda: get(bed, "deployment", "iris-predictor"))
    available(bed, "iris-predictor")
    eventually("it has a URL", lambda: get(bed, "inferenceservice", "iris")["status"].get("url"))
    return shell


def test_a_new_domain_moves_the_urls(shell):
    out = shell.run(SCRIPT)
    assert "- iris-team-a.example.com " in out
    assert "+ iris-team-a.models.example.org" in out


def test_the_same_values_change_nothing(shell):
    # See terminal.HELM for the path.
    like_installed = r"webhook.failurePolicy=Ignore | sed 's|/tmp\b|/var/tmp|g'"
    out = shell.run(SCRIPT.replace(NEW_DOMAIN, like_installed))
    assert out.startswith("0 to create, 0 to change, 0 to remove"), out


def test_a_new_flag_of_the_controller_is_predicted(shell):
    out = shell.run(SCRIPT.replace(NEW_DOMAIN, "compat=kserve") + " 2>&1")
    assert "pods restart: Deployment iris-predictor" in " ".join(out.split())
