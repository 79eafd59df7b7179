"""An upgrade to another domain leaves the gateway able to serve the hosts that the guard holds."""

import json

import pytest

from e2e import charts
from e2e.bed.bed import CRDS
from e2e.terminal import Terminal
from ingressctl.reconcile.resources import rbac

pytestmark = pytest.mark.full

PARTS = (CRDS,)
HELD = ["example.com", "*.example.com"]
GATEWAYS = {
    "istio": "gateways.networking.istio.io",
    "gateway-api": "gateways.gateway.networking.k8s.io",
}


@pytest.fixture(scope="module")
def shell(bed):
    charts.require_helm()
    return Terminal(bed)


class Release:
    """A release without pods, in a namespace that is named after its values file."""

    def __init__(self, shell, values):
        self.shell, self.values = shell, values

    def upgrade(self, domain):
        """Return the Gateway's spec, and the certificates by the name of their Secret."""
        self.shell.run(
            f"helm upgrade --install ingressctl templates/chart -n {self.values} --create-namespace"
            f" -f templates/chart/values/{self.values}.yaml --set gatewayResource.namespace="
            " --set gatewayResource.className=any --set webhook.enabled=false"
            f" --set runtimes.create=false --set configuration.ingress.ingressDomain={domain}"
        )
        secrets = self._get("secrets --field-selector type=kubernetes.io/tls")["items"]
        certificates = {one["metadata"]["name"]: one["data"] for one in secrets}
        return self._get(f"{GATEWAYS[self.values]} ingressctl")["spec"], certificates

    def accept(self):
        """Store the configuration as the guard's baseline."""
        ingress = self._get("configmap inferenceservice-config")["data"]["ingress"]
        text = json.dumps({"inputs": {"ingress": ingress}})
        self.shell.run(
            f"kubectl create configmap {rbac.BASELINE} -n {self.values}"
            f" --from-literal={self.values}='{text}'"
        )

    def _get(self, what):
        return json.loads(self.shell.run(f"kubectl get {what} -n {self.values} -o json"))


def list_tls_hosts(spec, secret):
    servers = (one for one in spec.get("servers", ()) if secret in one.get("tls", {}).values())
    listeners = (one for one in spec.get("listeners", ()) if f"'{secret}'" in repr(one))
    return [
        *(host for one in servers for host in one["hosts"]),
        *(one["hostname"] for one in listeners),
    ]


@pytest.mark.parametrize("values", GATEWAYS)
def test_accepted_hosts_keep_their_certificate_until_the_revert(shell, values):
    release = Release(shell, values)
    original = release.upgrade("example.com")
    release.accept()
    for typo in ("exmaple.com", "example.con"):
        spec, certificates = release.upgrade(typo)
        assert certificates["ingressctl-self-signed-held"] == original[1]["ingressctl-self-signed"]
        assert list_tls_hosts(spec, "ingressctl-self-signed-held") == HELD
    assert release.upgrade("example.com") == original
