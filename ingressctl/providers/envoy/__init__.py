"""The Envoy provider: listeners, routes, clusters and endpoints served over xDS."""

from ingressctl.providers.envoy.provider import Envoy

provider = Envoy()

__all__ = ["Envoy", "provider"]
