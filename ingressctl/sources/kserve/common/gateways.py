"""Select the gateways that routes attach to, and the features that the settings allow there."""

from ingressctl.api import gateway_features
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.core.provider import Traits
from ingressctl.core.source.gateway_choice import select_gateways as select_gateways  # noqa: PLC0414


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
