"""Pure logic of the mass-change guard: which hosts a change removes, and how to keep them.

While the guard holds a change, it serves the new hosts beside the old ones, with these exceptions.
A domain is *known* if it was in `ingressDomain`, `additionalIngressDomains` or `config-domain`
before the change.

- With `--compat kserve`, or if the change includes the provider or `--compat`, only the old hosts
  are served.
- A domain that is not known gets no TLS entry and is not in the self-signed certificate. Knative's
  hosts for components, tags and graphs wait until the Gateway admits them.
- If Knative issues a certificate for each Route, its new hosts wait.
- If Knative Serving itself runs the Routes, its hosts move at once. Only each service's own host is
  held.
- A service that is created, resumed or made public gets only the new hosts and gateways.

If ingressctl serves Knative's ingress class, the guard also holds a change of `config-istio` or
`config-gateway` that takes a host from a gateway, and a change of the local gateway in
`inferenceservice-config`. It does not hold a change of that class, because the old routes would
lead to a gateway that no longer has their hosts. For Knative Services and Routes, it holds only
changes to Knative's ConfigMaps, and only if ingressctl replaces Knative Serving and
`inferenceservice-config` exists.

Leaving a gateway that evidently serves nothing is not held, so that correcting a typo needs no
approval. That is a Gateway that has not accepted the HTTPRoute, or an IngressClass or Istio Gateway
that is missing among its peers.

After a change of settings, the guard compares all services. After an upgrade of ingressctl, it
compares only those that are valid and ready. If the new release can no longer generate an old host,
that host's weights and backends are frozen.
"""
