"""Install each gateway and a release as the manual does, with what protected services need."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from e2e import charts, terminal
from e2e.addons import chart, envoy_gateway, istio_mesh, kubeflow, manifests
from e2e.bed.bed import Bed
from e2e.knative import network_layers
from e2e.mesh import scenarios
from e2e.terminal import Terminal

ENVOY_GATEWAY_PAGE = terminal.ROOT / "docs" / "gateways" / "envoy-gateway.md"

_KEYS = "--set gateway.replicas=1,gateway.workers=1 --set 'gateway.secretNamespaces={*}'"
_HOP = f"{_KEYS} --set gateway.secondHop.enabled=true"
_PATHS = (
    """--set-json 'configuration.ingress.pathTemplate="/serving/{{ .Namespace }}/{{ .Name }}"'"""
)
_CONTOUR = (
    network_layers.CONTOUR_FLAGS
    + " --set configuration.ingress.localGatewayService=envoy.contour-internal.svc.cluster.local"
)


@dataclass(frozen=True, slots=True)
class Installation:
    """A gateway, and the page and flags that install a release for it."""

    name: str
    page: Path
    flags: str
    install_gateway: Callable[[Bed], object] = lambda _: None
    expose: Callable[[Bed], object] = lambda _: None
    has_paths: bool = True
    has_sidecars: bool = False
    has_login: bool = False
    heading: str = "Install"

    def __str__(self) -> str:
        return self.name

    def add_crds(self, bed: Bed) -> None:
        """Do nothing, because each gateway brings its own."""

    def install(self, bed: Bed, flags: str = "", checkout: Path | None = None) -> Terminal:
        """Install everything in an empty cluster that runs pods."""
        self.install_gateway(bed)
        shell = scenarios.install(bed, self.page, f"{self.flags} {flags}", checkout, self.heading)
        self.expose(bed)
        chart.wait_for_release(bed)
        return shell

    def add_namespace(self, bed: Bed, name: str) -> None:
        """Create a namespace for models."""
        bed.kubectl("create", "namespace", name)
        if self.has_sidecars:
            istio_mesh.enable_injection(bed, name)
        if self.has_login:
            for heading in scenarios.KUBEFLOW_POLICIES:
                policies = terminal.read_block(heading, "yaml", self.page)
                bed.apply(policies.replace("team-a", name))

    def log_in(self, bed: Bed) -> dict[str, str]:
        """Return the headers that every request needs to pass the gateway itself."""
        return {"Authorization": f"Bearer {scenarios.get_token(bed)[0]}"} if self.has_login else {}


ISTIO = Installation(
    "istio", scenarios.MESH_PAGE, f"{_HOP} {_PATHS}", istio_mesh.install, has_sidecars=True
)
ENVOY_GATEWAY = Installation(
    "envoy_gateway",
    ENVOY_GATEWAY_PAGE,
    f"{_HOP} {_PATHS}",
    envoy_gateway.install,
    lambda bed: envoy_gateway.expose(bed, "ingressctl"),
)
KUBEFLOW = Installation(
    "kubeflow",
    scenarios.MESH_PAGE,
    _HOP,
    lambda bed: kubeflow.install(bed, scenarios.get_token(bed)[1]),
    has_sidecars=True,
    has_login=True,
    heading=scenarios.KUBEFLOW_INSTALL,
)
CONTOUR = Installation(
    "contour",
    terminal.SCALE_TO_ZERO,
    f"{_CONTOUR} {_HOP}",
    network_layers.add_contour,
    has_paths=False,
)
ENVOY = Installation(
    "envoy",
    terminal.SCALE_TO_ZERO,
    f"{_KEYS} {_PATHS}",
    expose=lambda bed: manifests.expose(bed, charts.NAMESPACE, "ingressctl-gateway"),
)
