"""Address backends through an Istio sidecar, which adds the mutual TLS that they may require.

The sidecar finds a Service by its port and by the Host header, and passes a request for a pod's
address on in plain text. So it also chooses the pod, and Envoy cannot keep a client on one.
"""

from ingressctl.api.records import replace
from ingressctl.core.model import ROUTED, RewriteHost, Rule, Service, WeightedBackend


def address_backends(rule: Rule) -> Rule:
    """Return the rule with each Service's own name as the Host of its requests."""
    if rule.filter(RewriteHost) is not None:
        return rule
    return replace(
        rule, splits=tuple(map(_address, rule.splits)), mirrors=tuple(map(_address, rule.mirrors))
    )


def _address(split: WeightedBackend) -> WeightedBackend:
    target = split.target
    if not isinstance(target, Service):
        return split
    headers = (("host", f"{target.name}.{target.namespace}"), (ROUTED.name, ROUTED.value))
    return replace(split, headers=(*split.headers, *headers))
