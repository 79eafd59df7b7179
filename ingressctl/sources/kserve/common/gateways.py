"""Select the gateways that routes attach to."""

from __future__ import annotations

from ingressctl.api.kserve.configmaps import IngressConfig
from ingressctl.core.model import Entry


def select_gateways(ingress: IngressConfig, provider: str) -> tuple[Entry, ...]:
    """Return the provider's configured Gateway, ingress class or Istio gateways."""
    if provider == "ingress":
        return (Entry("class", ingress.ingressClassName or ""),)
    if provider == "contour":  # KServe's default class is Istio's, which no Contour serves
        name = ingress.ingressClassName or ""
        return (Entry("class", "" if name == "istio" else name),)
    if provider == "istio":
        return tuple(Entry("gateway", name) for name in ingress.gateways)
    return (Entry("gateway", ingress.kserveIngressGateway),)
