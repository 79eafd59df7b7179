"""A traffic-routing control plane for model serving on Kubernetes."""

from ingressctl import _deprecated

__version__ = "0.12.0"

_deprecated.install()
