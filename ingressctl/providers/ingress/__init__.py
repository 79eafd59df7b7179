"""The Kubernetes Ingress provider, which supports only host and path routing."""

from ingressctl.providers.ingress.provider import Ingress

provider = Ingress()

__all__ = ["Ingress", "provider"]
