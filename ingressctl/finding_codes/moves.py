"""IC49xx: two providers that serve at the same time."""

from __future__ import annotations

from ingressctl.finding_codes.definition import define

ADDITIONAL_PROVIDER_FAILED = define(
    "IC4901",
    "warning",
    "additional provider does not serve the object",
    "additional provider {provider} does not serve the current spec: {text}",
    "keep DNS away from that gateway until the condition AdditionalRoutesReady is True",
)
"""Cause: A provider in `ingress.additionalProviders` cannot run beside the primary one, or its
gateway cannot serve the object. The primary provider's routes and Ready are not affected.

Example: A service gets API keys while `ingress` is an additional provider. An Ingress cannot
enforce them, so the old address stops answering.

Fix: Remove the cause that the message names, or move the object's clients to the primary gateway
first. See docs/guides/move-gateways.md.
"""

HOST_STAYS_WITH_CLASS = define(
    "IC4902",
    "warning",
    "host is served only by its ingress class",
    "provider {provider} does not serve this {kind}, whose hosts are only at the gateway of "
    "ingress class {ingress_class}",
    "move its DNS records when you change the ingress class, not before",
)
"""Cause: `ingress.additionalProviders` covers InferenceServices and graphs. A DomainMapping, or a
Knative Service of your own, is served by its ingress class alone. After a change of class, the old
gateway serves it for 60 more seconds.

Example: A DomainMapping has the class `istio` while `gateway_api` is an additional provider.

Fix: Give these hosts DNS records of their own with a TTL below 60 seconds, and change them
together with the class. See docs/guides/move-gateways.md.
"""

CLASS_CHANGE_MAY_FAIL_REQUESTS = define(
    "IC4903",
    "warning",
    "change of ingress class can fail requests",
    "the ingress class changes from {old} to {new}; a few requests can fail a minute later, when "
    "the previous routes are deleted",
    "choose a quiet period, and have in-cluster clients reconnect or retry",
)
"""Cause: The in-cluster names of a Knative-mode service begin to resolve to another local gateway.
A client that keeps its connection to the old one, such as a transformer, gets a 404 once that
gateway drops the host. Envoy Gateway can also fail a request as Knative's route takes over the host
of a component or tag.

Example: `ingress-class` in `config-network` changes from Istio to Gateway API during a move.

Fix: Retry failed requests in the clients, or change the class of one service at a time. See
docs/guides/move-gateways.md.
"""

MOVE_ENDS_BEFORE_CLASS_CHANGE = define(
    "IC4904",
    "warning",
    "move ends before the ingress class has changed",
    "the hosts that Knative publishes for it stop answering at the gateway of provider {provider}, "
    "because its ingress class is still {ingress_class}",
    "keep ingress.additionalProviders until you have changed the ingress class",
)
"""Cause: Outside a move, only the gateway of the ingress class serves the hosts of Knative-mode
components, tags and graphs. Beside KServe, `status.url` is such a host.

Example: `gateway_api` is the primary provider, DNS has moved, and `istio` is removed from
`additionalProviders` while it is still the ingress class.

Fix: Change the ingress class first. See docs/guides/move-gateways.md.
"""
