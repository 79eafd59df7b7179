"""A cluster with the real KServe, Knative Serving, and net-istio with istiod, or Kourier.

No ingressctl runs in it until a test installs a release. As a program, it opens a shell.
"""

import json
import sys
from pathlib import Path

from e2e import gateway_config, terminal
from e2e.addons import chart, envoy_gateway, istio, knative, kourier, kserve, manifests
from e2e.bed import gateways, go_modules, helm, prerequisites, versions
from e2e.bed.bed import Bed
from e2e.history.installations import Installation
from e2e.knative import network_layers
from e2e.mesh import scenarios
from e2e.pods import shell
from e2e.pods.images import kserve_home
from ingressctl.api.annotations.keys import ALLOW_EDIT

GATEWAY = f"{istio.NAMESPACE}/kserve-ingress-gateway"
INSTALLATION = Installation(
    "kserve", terminal.ROOT / "docs" / "install" / "from-kserve.md", "", has_paths=False
)

INSTALL_ROLLOUTS = """
helm upgrade --install ingressctl templates/chart -n rollouts --create-namespace --wait \
    -f templates/chart/values/rollouts.yaml --set replicas=1
"""
"""Installs the rollouts-only chart, apart from any release that stands in for net-istio."""

_STANDARD_GATEWAY = """
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: kserve-ingress-gateway, namespace: kserve}
spec:
  gatewayClassName: eg
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
"""
_AGENT = """
import http.server

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()

http.server.HTTPServer(("", 9081), Handler).serve_forever()
"""
"""Passes the probe of the sidecar that KServe adds to a model without a `storageUri`."""
_KNATIVE_CONFIG = {
    "config-features": {"kubernetes.podspec-fieldref": "enabled"},
    "config-network": {"domain-template": "{{.Name}}-{{.Namespace}}.{{.Domain}}"},
    "config-deployment": {
        "registries-skipping-tag-resolving": f"index.docker.io,{knative.REGISTRY}"
    },
    **knative.LONG_LEASES,
}


def install(bed: Bed) -> None:
    """Install KServe so that it writes its own routes, in an empty cluster that runs pods."""
    _install_knative(bed)
    network_layers.ISTIO.prepare(bed)
    _add_gateway(bed)
    kserve.install_net_istio(bed)
    kserve.install(bed, enableGatewayApi=True, kserveIngressGateway=GATEWAY)
    versions.record("Istio", go_modules.ISTIO)
    _finish(bed)


def install_on_kourier(bed: Bed) -> None:
    """Install KServe as it documents for Kourier, in a cluster that has none of Istio's CRDs."""
    install_knative_on_kourier(bed)
    install_without_istio(bed)


def install_knative_on_kourier(bed: Bed) -> None:
    """Install Knative Serving with Kourier as its network layer."""
    knative.install(bed, kourier.KNATIVE_CONFIG, _KNATIVE_CONFIG)
    kourier.install(bed)


def install_without_istio(bed: Bed) -> None:
    """Install KServe so that it writes no VirtualService."""
    bed.kubectl("create", "namespace", kserve.NAMESPACE)
    kserve.install(bed, disableIstioVirtualHost=True)
    _finish(bed)


def install_standard(bed: Bed) -> None:
    """Install KServe in Standard mode on Envoy Gateway, with neither Knative nor Istio."""
    envoy_gateway.install(bed)
    bed.kubectl("create", "namespace", kserve.NAMESPACE)
    bed.apply(_STANDARD_GATEWAY)
    kserve.install(bed, enableGatewayApi=True, kserveIngressGateway="kserve/kserve-ingress-gateway")
    kserve.set_default_mode(bed, "Standard")
    envoy_gateway.expose(bed, "kserve-ingress-gateway")


def list_standard_images() -> dict[str, list[str]]:
    """Return the command for each further image that the page for Standard mode needs."""
    program = Path(kserve_home.__file__).with_name("kserve_transformer.py")
    transformer = [str(kserve_home.ensure_python()), str(program)]
    return {"prepare": transformer, "agent": [sys.executable, "-c", _AGENT]}


def _finish(bed: Bed) -> None:
    """Add the runtime of the tests' models, and record the versions that every variant has."""
    bed.apply(scenarios.RUNTIME)
    versions.record("Knative Serving", go_modules.KNATIVE_SERVING)
    server = json.loads(bed.kubectl("get", "--raw=/version"))
    versions.record("Kubernetes", server["gitVersion"])


def install_knative_on_istio(bed: Bed, layer_namespace: str) -> None:
    """Install what KServe depends on, with a release of ingressctl in the place of net-istio.

    This needs no folder from the tester, so CI can run it.
    """
    _install_knative(bed)
    network_layers.ISTIO.install(bed, {"replicas": 1}, layer_namespace)
    _add_gateway(bed)


def _install_knative(bed: Bed) -> None:
    network_layers.GATEWAY_API.add_crds(bed)
    knative.install(bed, network_layers.ISTIO.knative_config, _KNATIVE_CONFIG)


def _add_gateway(bed: Bed) -> None:
    """Create the Gateway of KServe's HTTPRoutes."""
    service = f"{istio.PUBLIC_SERVICE}.{istio.NAMESPACE}.svc.cluster.local"
    gateway = gateway_config.build_gateway_api_gateway(GATEWAY, gateways.PLAIN, service)
    manifests.apply(bed, [gateway])


def take_over(bed: Bed) -> None:
    """Turn off KServe's routing, and run ingressctl beside it."""
    kserve.configure(bed, disableIngressCreation=True, disableIstioVirtualHost=True)
    kserve.keep_off_pods(bed, ALLOW_EDIT)
    chart.install(bed, helm.load_values("beside-kserve") | {"replicas": 1})
    chart.wait_for_release(bed)


def _install_beside(bed: Bed) -> None:
    install(bed)
    take_over(bed)


def _install_standard_with_runtime(bed: Bed) -> None:
    install_standard(bed)
    bed.apply(scenarios.RUNTIME)


def main() -> int:
    """Open a shell with KServe alone, or with a release of ingressctl beside it."""
    variants = {
        "alone": install,
        "beside": _install_beside,
        "rollouts": install,
        "kourier": install_on_kourier,
        "standard": _install_standard_with_runtime,
    }
    name = " ".join(sys.argv[1:])
    selected = variants.get(name)
    if selected is None:
        print(f"usage: python -m e2e.history.kserve_cluster {'|'.join(variants)}", file=sys.stderr)
        return 2
    try:
        images = kserve.list_images() | (kourier.list_images() if name == "kourier" else {})
        images |= list_standard_images() if name == "standard" else {}
    except prerequisites.UnavailableError as error:
        return prerequisites.report(error)
    hint = "$GATEWAY is the public gateway. The model format `echo` has a runtime."
    script = INSTALL_ROLLOUTS if name == "rollouts" else ""
    return shell.run("kserve-shell", selected, hint, images, script)


if __name__ == "__main__":
    sys.exit(main())
