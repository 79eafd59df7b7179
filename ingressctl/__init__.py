"""A traffic-routing control plane for model serving on Kubernetes."""

from ingressctl import _deprecation

__version__ = "0.1.0"

_deprecation.install()
