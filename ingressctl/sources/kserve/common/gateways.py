"""Select the gateways that routes attach to."""

from __future__ import annotations

from ingressctl.api.kserve.configmaps import IngressConfig
from ingressctl.core.model import GatewayRef


def select_gateways(ingress: IngressConfig, provider: str) -> tuple[GatewayRef, ...]:
    """Return the provider's configured Gateway, ingress class or Istio gateways."""
    if provider == "ingress":
        return (GatewayRef("class", ingress.ingressClassName or ""),)
    if provider == "contour":  # KServe's default class is Istio's, which no Contour serves
        name = ingress.ingressClassName or ""
        return (GatewayRef("class", "" if name == "istio" else name),)
    if provider == "istio":
        return tuple(GatewayRef("gateway", name) for name in ingress.gateways)
    return (GatewayRef("gateway", ingress.kserveIngressGateway),)
