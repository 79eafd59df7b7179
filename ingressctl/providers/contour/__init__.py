"""The Contour provider, which writes and reads HTTPProxies."""

from ingressctl.providers.contour.provider import Contour

provider = Contour()

__all__ = ["Contour", "provider"]
