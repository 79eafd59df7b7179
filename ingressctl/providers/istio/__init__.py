"""The Istio provider: VirtualServices and ExternalName aliases for in-cluster hosts."""

from ingressctl.providers.istio.provider import Istio

provider = Istio()

__all__ = ["Istio", "provider"]
