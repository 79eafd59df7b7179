"""The Contour provider, which writes and reads HTTPProxies.

`lowering` reduces routes to what an HTTPProxy can express, and `emit` writes one root HTTPProxy per
host. `status` derives readiness from Contour's verdict on it. `read` follows includes from each
root, and treats each ingress class as a gateway. `knative` builds net-contour's objects for a
KIngress.

Contour allows only one root HTTPProxy for a host. So it cannot serve `pathTemplate`, and a
`domainTemplate` that gives several components the same host is rejected (IC4160). Requests are not
retried.
"""

from ingressctl.providers.contour.provider import Contour

provider = Contour()

__all__ = ["Contour", "provider"]
