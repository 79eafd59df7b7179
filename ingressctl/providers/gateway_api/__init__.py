"""The Gateway API provider, which writes and reads HTTPRoutes.

`emit` writes one HTTPRoute per host group, and `downgrade` adapts its rules to what the Gateway's
implementation supports. `status` derives readiness from the conditions that the Gateway reports.
`read` orders rules by Gateway API's precedence, and `route_attachment` finds the listeners that
accept a route. `knative` builds net-gateway-api's objects for a KIngress.
"""

from ingressctl.providers.gateway_api.provider import GatewayAPI

provider = GatewayAPI()

__all__ = ["GatewayAPI", "provider"]
