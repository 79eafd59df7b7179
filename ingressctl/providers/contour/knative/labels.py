"""The labels and annotations that net-contour defines."""

from ingressctl.api.knative.ingresses import KIngress

_PREFIX = "contour.networking.knative.dev"

GENERATION = f"{_PREFIX}/generation"
DOMAIN_HASH = f"{_PREFIX}/domainHash"

ENDPOINT_PROBE = f"{_PREFIX}/endpointsProbe"
EXTENSION_SERVICE = f"{_PREFIX}/extension-service"
EXTENSION_NAMESPACE = f"{_PREFIX}/extension-service-namespace"


def is_endpoint_probe(ingress: KIngress) -> bool:
    """Return whether the KIngress only loads the endpoints of its parent's backends."""
    return ENDPOINT_PROBE in ingress.annotations
