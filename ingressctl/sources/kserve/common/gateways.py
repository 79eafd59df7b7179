"""Select the gateways that routes attach to, and the features that the settings allow there."""

from __future__ import annotations

from ingressctl.api import gateway_features
from ingressctl.api.kserve.configmaps import IngressConfig
from ingressctl.core.model import GatewayRef
from ingressctl.core.provider import Traits


def select_gateways(ingress: IngressConfig, traits: Traits) -> tuple[GatewayRef, ...]:
    """Return a provider's configured Gateway, ingress class or Istio gateways."""
    if traits.route_api == "HTTPProxy" and ingress.httpProxyClassName:
        return (GatewayRef("class", ingress.httpProxyClassName),)
    if traits.has_ingress_classes:
        name = ingress.ingressClassName or ""
        # KServe's default class is Istio's, which no Contour serves.
        is_unset = traits.route_api == "HTTPProxy" and name == "istio"
        return (GatewayRef("class", "" if is_unset else name),)
    if traits.route_api == "VirtualService":
        return tuple(GatewayRef("gateway", name) for name in ingress.gateways)
    return (GatewayRef("gateway", ingress.kserveIngressGateway),)


def allows_regex(ingress: IngressConfig, traits: Traits) -> bool:
    """Return whether the settings let a provider's routes match paths by regular expression.

    Most named Gateway API implementations either reject them or rank them in their own way.
    """
    named = gateway_features.BY_NAME[ingress.gatewayImplementation]
    is_prefix = ingress.httpRoutePathMatchType == "PathPrefix" or not named.has_default_routes
    return traits.route_api != "HTTPRoute" or not is_prefix


def allows_default_timeout(ingress: IngressConfig, traits: Traits) -> bool:
    """Return whether the settings let a provider's routes have a timeout that no user asked for."""
    named = gateway_features.BY_NAME[ingress.gatewayImplementation]
    is_missing = traits.route_api == "HTTPRoute" and named.lacks(gateway_features.Feature.TIMEOUT)
    return not (is_missing or ingress.disableHTTPRouteTimeout)
