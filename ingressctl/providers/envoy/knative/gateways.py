"""The public and the cluster-local side of the built-in gateway, as Knative sees them."""

from typing import NamedTuple

from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import GatewayRef, Visibility
from ingressctl.core.settings import Settings

INGRESS_CLASS = "kourier.ingress.networking.knative.dev"


class Gateway(NamedTuple):
    """A gateway's name in route tables, its Service and the DNS name of that Service.

    The names in route tables are Knative's defaults, to which InferenceServices forward.
    """

    entry: GatewayRef
    service: Ref
    host: str


def get_public(settings: Settings) -> Gateway:
    """Return the gateway for public hosts."""
    return _build("knative-ingress-gateway", "public", settings.gateway_service, settings)


def get_local(settings: Settings) -> Gateway:
    """Return the gateway for in-cluster clients."""
    return _build("knative-local-gateway", "local", settings.gateway_internal_service, settings)


def _build(name: str, reach: Visibility, service: str, settings: Settings) -> Gateway:
    ref = Ref(*SERVICE, *service.split("/"))
    return Gateway(
        GatewayRef("gateway", f"{settings.knative_namespace}/{name}", reach=reach),
        ref,
        naming.internal_host(ref.name, ref.namespace, settings.cluster_domain),
    )
