"""Install each provider's gateways and the chart, configured as Knative's networking layer.

Apart from those of Envoy Gateway, the gateways have the names that Knative's own adapters assume.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from e2e import charts, gateway_config
from e2e.addons import chart, contour, envoy_gateway, istio, knative, manifests
from e2e.bed import crds, gateways, go_modules, helm
from e2e.bed.bed import Bed

DOMAIN = "example.com"
CONTOUR_FLAGS = (
    "--set 'providers={contour}',provider=contour,gateway.enabled=false,tls.enabled=false"
    " --set configuration.ingress.ingressClassName=contour-external"
)
"""Helm's flags for a release behind the gateways of `add_contour`."""
_CONTOUR_CLASS = """
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: contour-external}
spec: {controller: projectcontour.io/ingress-controller}
"""


@dataclass(frozen=True, slots=True)
class NetworkLayer:
    """A provider with its ingress class and gateways.

    `public_service` is the namespace and name of the public gateway's LoadBalancer Service.
    `crd_modules` are the Go modules with the CRDs that the gateways need. The chart deploys the
    gateway of a layer without `install_gateways`.
    """

    provider: str
    short_class: str
    public_service: tuple[str, str]
    crd_modules: tuple[str, ...] = ()
    install_gateways: Callable[[Bed], None] | None = None
    name: str = ""
    """Tells layers with the same provider apart."""

    def __str__(self) -> str:
        return self.name or self.provider

    @property
    def ingress_class(self) -> str:
        """The full name of the ingress class."""
        return f"{self.short_class}.ingress.networking.knative.dev"

    @property
    def knative_config(self) -> knative.Config:
        """The keys of Knative's ConfigMaps that select this layer and a public domain."""
        return {
            "config-network": {"ingress-class": self.ingress_class},
            "config-domain": {DOMAIN: ""},
        }

    def add_crds(self, bed: Bed) -> None:
        """Create this layer's CRDs, and no others, in a cluster that started without any."""
        bed.add_crds(list(crds.load_vendor_crds(self.crd_modules)))

    def prepare(self, bed: Bed) -> None:
        """Create the namespaces and the gateways, but no adapter."""
        charts.make_namespaces(bed)
        if self.install_gateways:
            self.install_gateways(bed)

    def install(
        self, bed: Bed, values: Mapping[str, Any] | None = None, namespace: str = charts.NAMESPACE
    ) -> str:
        """Install after Knative, and return the public gateway's IP.

        `values` replace top-level keys of the chart's values for Knative.
        """
        self.prepare(bed)
        chart.install(bed, {**self._build_values(), **(values or {})}, namespace)
        return manifests.expose(bed, *self.public_service)

    def _build_values(self) -> dict[str, Any]:
        values = helm.load_values("knative")
        if self.install_gateways:
            values["providers"] = [self.provider]
            values["gateway"]["enabled"] = False
            values["knative"]["ingressClasses"] = [self.short_class]
        return values


def _install_istio(bed: Bed) -> None:
    istio.install(bed)
    ports = {gateway_config.PUBLIC: gateways.PLAIN, gateway_config.LOCAL: gateways.LOCAL}
    manifests.apply(bed, (gateway_config.build_istio_gateway(*item) for item in ports.items()))


def _install_gateway_api(bed: Bed) -> None:
    istio.install(bed)
    services = {
        "knative-gateway": istio.PUBLIC_SERVICE,
        "knative-local-gateway": istio.LOCAL_SERVICE,
    }
    manifests.apply(
        bed,
        (
            gateway_config.build_gateway_api_gateway(
                f"{istio.NAMESPACE}/{name}",
                gateways.PLAIN,
                f"{service}.{istio.NAMESPACE}.svc.cluster.local",
            )
            for name, service in services.items()
        ),
    )


def _install_envoy_gateway(bed: Bed) -> None:
    envoy_gateway.install(bed)
    envoy_gateway.add_knative_gateways(bed)


def _install_contour(bed: Bed) -> None:
    contour.install(bed, "contour-external")
    contour.install(bed, "contour-internal", is_public=False)


_ISTIO_SERVICE = (istio.NAMESPACE, istio.PUBLIC_SERVICE)

ENVOY = NetworkLayer("envoy", "kourier", (charts.NAMESPACE, f"{helm.RELEASE}-gateway"))
ISTIO = NetworkLayer("istio", "istio", _ISTIO_SERVICE, (go_modules.ISTIO_API,), _install_istio)
GATEWAY_API = NetworkLayer(
    "gateway_api",
    "gateway-api",
    _ISTIO_SERVICE,
    (go_modules.ISTIO_API, go_modules.GATEWAY_API),
    _install_gateway_api,
)
ENVOY_GATEWAY = NetworkLayer(
    "gateway_api",
    "gateway-api",
    (envoy_gateway.NAMESPACE, envoy_gateway.PUBLIC),
    install_gateways=_install_envoy_gateway,
    name="envoy_gateway",
)
CONTOUR = NetworkLayer(
    "contour",
    "contour",
    ("contour-external", contour.SERVICE),
    (go_modules.CONTOUR,),
    _install_contour,
)

ALL = (ENVOY, ISTIO, GATEWAY_API, CONTOUR)
CONFORMANCE = (*ALL, ENVOY_GATEWAY)
"""The layers on which Knative's conformance suites run."""


def add_contour(bed: Bed) -> None:
    """Install Contour with an IngressClass, which Standard mode needs, and without the chart."""
    CONTOUR.add_crds(bed)
    _install_contour(bed)
    bed.apply(_CONTOUR_CLASS)
