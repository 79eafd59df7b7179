"""What `helm upgrade` keeps: the hosts that the guard holds, and an earlier chart's certificate."""

import json

import pytest

from e2e import charts
from e2e.bed import releases
from e2e.bed.bed import CRDS
from e2e.terminal import Terminal
from ingressctl.reconcile.resources import rbac

PARTS = (CRDS,)


@pytest.fixture(scope="module")
def shell(bed):
    charts.require_helm()
    return Terminal(bed)


class Release:
    """A release on Istio, without pods."""

    def __init__(self, shell, namespace):
        self.shell, self.namespace = shell, namespace

    def upgrade(self, domain="example.com", *, root="."):
        self.shell.run(
            f"helm upgrade --install ingressctl {root}/templates/chart -n {self.namespace}"
            f" --create-namespace -f {root}/templates/chart/values/istio.yaml"
            " --set gatewayResource.namespace= --set webhook.failurePolicy=Ignore"
            f" --set runtimes.create=false --set configuration.ingress.ingressDomain={domain}"
        )

    def accept(self):
        """Store the configuration as the guard's baseline."""
        ingress = self.get("configmap inferenceservice-config")["data"]["ingress"]
        text = json.dumps({"inputs": {"ingress": ingress}})
        self.shell.run(
            f"kubectl create configmap {rbac.BASELINE} -n {self.namespace}"
            f" --from-literal={self.namespace}='{text}'"
        )

    def list_hosts(self):
        http, https = self.get("gateways.networking.istio.io ingressctl")["spec"]["servers"]
        assert http["hosts"] == https["hosts"]
        return https["hosts"]

    def get(self, what):
        return json.loads(self.shell.run(f"kubectl get {what} -n {self.namespace} -o json"))


def test_accepted_hosts_stay_on_the_gateway(shell):
    release, accepted = Release(shell, "held"), ["example.com", "*.example.com"]
    release.upgrade()
    release.accept()
    for typo in ("exmaple.com", "example.con"):
        release.upgrade(typo)
        assert release.list_hosts() == [typo, f"*.{typo}", *accepted]
    release.upgrade()
    assert release.list_hosts() == accepted


def test_the_certificate_of_an_earlier_chart_survives_upgrades_and_a_rollback(shell):
    release, secret = Release(shell, "earlier"), "secret ingressctl-self-signed"
    release.upgrade(root=releases.ensure_checkout(releases.LAST_WITH_CHART_CERTIFICATE))
    original = release.get(secret)["data"]
    for domain in ("example.com", "exmaple.com"):
        release.upgrade(domain)
        assert release.get(secret)["data"] == original
    shell.run("helm rollback ingressctl 1 -n earlier")
    assert release.get(secret)["data"] == original


def test_a_reinstall_forgets_the_domain_of_the_uninstalled_release(shell):
    def install(domain):
        shell.run(
            "helm install ingressctl templates/chart -n again --create-namespace"
            " -f templates/chart/values/scale-to-zero.yaml"
            f" --set runtimes.create=false --set configuration.ingress.ingressDomain={domain}"
        )
        return Release(shell, "knative-serving").get("configmap config-domain")["data"].keys()

    assert install("old.example") == {"old.example"}
    shell.run("""
        kubectl patch configmap config-domain -n knative-serving -p '{"data": {"own.example": ""}}'
        kubectl patch configmap config-domain -n knative-serving --field-manager=helm \\
            -p '{"data": {"written-by-helm-3.example": ""}}'
        helm uninstall ingressctl -n again --no-hooks
    """)
    assert install("new.example") == {"new.example", "own.example"}
    shell.run("helm upgrade ingressctl templates/chart -n again --reuse-values")
    domains = Release(shell, "knative-serving").get("configmap config-domain")["data"]
    assert domains.keys() == {"new.example", "own.example"}
