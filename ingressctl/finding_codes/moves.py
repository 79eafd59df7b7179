"""IC49xx: two providers that serve at the same time."""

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

MOVE_LOSES_HTTPS = define(
    "IC4905",
    "warning",
    "new gateway lacks HTTPS or its redirect",
    "{gateway} would serve {hosts} without {what}",
    "before you change DNS, {remedy}",
)
"""Cause: Another gateway begins to serve a host that has HTTPS, or whose plain HTTP is redirected.
The new gateway has no certificate for the host, or does not redirect.

Example: ingress-nginx redirects every host with a certificate. The HTTPRoute that replaces its
Ingress also answers plain HTTP.

Fix: Give the Gateway an HTTPS listener, which the chart does with `tls.enabled`. For the redirect,
set `ingress.httpsRedirect`. If a load balancer in front of the gateway does both, confirm that with
`ingressctl probe`. See docs/guides/move-gateways.md.
"""

CONTROLLER_PROTECTION_LOST = define(
    "IC4906",
    "warning",
    "ingress controller's own settings may protect the hosts",
    "{config_map} sets {settings}, which may keep clients from every Ingress, but {gateway} would "
    "admit anyone to {hosts}",
    "create an equivalent policy at that gateway before you apply this change",
)
"""Cause: The ConfigMap of an ingress controller has a setting that is not known to be harmless, and
another gateway without a policy begins to serve its hosts. ingressctl's controller cannot read that
ConfigMap, and so does not hold back the routes.

Example: ingress-nginx has `global-auth-url`, and `gateway_api` becomes an additional provider.

Fix: Protect the new gateway first, for example with a SecurityPolicy that targets the Gateway. If
the settings restrict no client, accept the change with the token that `check` prints.
"""

MOVE_NOT_CHECKED = define(
    "IC4907",
    "info",
    "protections outside the cluster's objects are not checked",
    "another gateway begins to serve {hosts}; protections that no object shows are not checked, "
    "such as an internal load balancer, a firewall or the old gateway's flags",
    "run `ingressctl probe` now, and again before you change DNS, to see whom each address refuses",
)
"""Cause: A host gets another address. Whatever protects the old address from outside the objects
that ingressctl reads does not apply there.

Example: ingress-nginx has an internal load balancer, and the new Gateway gets a public one.

Fix: Run `ingressctl probe` from a network that should have no access, and compare the two load
balancers. See docs/guides/move-gateways.md.
"""
