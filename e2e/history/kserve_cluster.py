"""A cluster with the real KServe and Knative Serving on Istio. As a program, it opens a shell.

ingressctl stands in for net-istio throughout, and reconciles KServe's kinds only after `take_over`.
"""

from __future__ import annotations

import sys

from e2e import charts, gateway_config, terminal
from e2e.addons import chart, istio, knative, kserve, manifests
from e2e.bed import gateways, helm, prerequisites
from e2e.bed.bed import Bed
from e2e.history.installations import Installation
from e2e.knative import network_layers
from e2e.mesh import scenarios
from e2e.pods import shell

GATEWAY = f"{istio.NAMESPACE}/kserve-ingress-gateway"
INSTALLATION = Installation(
    "kserve", terminal.ROOT / "docs" / "install" / "from-kserve.md", "", has_paths=False
)

INSTALL_ROLLOUTS = """
helm upgrade --install ingressctl templates/chart -n rollouts --create-namespace --wait \
    -f templates/chart/values/rollouts.yaml --set replicas=1
"""
"""Installs the rollouts-only chart, apart from the release that stands in for net-istio."""

_KNATIVE_CONFIG = {
    "config-features": {"kubernetes.podspec-fieldref": "enabled"},
    "config-network": {"domain-template": "{{.Name}}-{{.Namespace}}.{{.Domain}}"},
    "config-deployment": {
        "registries-skipping-tag-resolving": f"index.docker.io,{knative.REGISTRY}"
    },
    **knative.LONG_LEASES,
}


def install_knative_on_istio(bed: Bed, layer_namespace: str) -> None:
    """Install what KServe depends on, in an empty cluster that runs pods."""
    layer = network_layers.ISTIO
    network_layers.GATEWAY_API.add_crds(bed)
    knative.install(bed, layer.knative_config, _KNATIVE_CONFIG)
    layer.install(bed, {"replicas": 1}, layer_namespace)
    service = f"{istio.PUBLIC_SERVICE}.{istio.NAMESPACE}.svc.cluster.local"
    gateway = gateway_config.build_gateway_api_gateway(GATEWAY, gateways.PLAIN, service)
    manifests.apply(bed, [gateway])


def install(bed: Bed, layer_namespace: str = charts.NAMESPACE) -> None:
    """Install KServe so that it writes its own routes, in an empty cluster that runs pods."""
    install_knative_on_istio(bed, layer_namespace)
    kserve.install(bed, enableGatewayApi=True, kserveIngressGateway=GATEWAY)
    bed.apply(scenarios.RUNTIME)


def install_for_tutorial(bed: Bed) -> None:
    """Install KServe alone, and leave the namespace `ingressctl` to the reader's release."""
    install(bed, knative.NAMESPACE)


def take_over(bed: Bed) -> None:
    """Turn off KServe's routing, and run ingressctl beside it."""
    kserve.configure(bed, disableIngressCreation=True, disableIstioVirtualHost=True)
    values = {"replicas": 1, "knative": {"ingressClasses": ["istio"]}}
    chart.install(bed, helm.load_values("beside-kserve") | values)
    chart.wait_for_release(bed)


def _install_beside(bed: Bed) -> None:
    install(bed)
    take_over(bed)


def main() -> int:
    """Open a shell on a cluster with KServe `alone`, ingressctl `beside` it, or only `rollouts`."""
    variants = {"alone": install_for_tutorial, "beside": _install_beside, "rollouts": install}
    name = " ".join(sys.argv[1:])
    selected = variants.get(name)
    if selected is None:
        print("usage: python -m e2e.history.kserve_cluster alone|beside|rollouts", file=sys.stderr)
        return 2
    try:
        images = kserve.list_images()
    except prerequisites.UnavailableError as error:
        return prerequisites.report(error)
    hint = "$GATEWAY is Istio's ingress gateway. The model format `echo` has a runtime."
    script = INSTALL_ROLLOUTS if name == "rollouts" else ""
    return shell.run("kserve-shell", selected, hint, images, script)


if __name__ == "__main__":
    sys.exit(main())
