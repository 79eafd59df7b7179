"""Serve KIngresses with the objects that net-istio would create, under the same names.

A missing or blank key of config-istio means Knative's default gateway, and `[]` no gateway of that
kind. With `[]` for both, there are no Gateways, Secret copies or probes.

A KIngress's own Gateway listens on port 443, and also on port 80 unless its `httpOption` is empty.
`cluster-local-domain-tls` adds HTTPS for cluster-local hosts on port 8444. If the tenant policy
allows the namespace only some of the hosts that a wildcard covers, the certificate is used only for
the KIngress's own hosts. Probes skip servers that require a client certificate, and ports that the
gateway's Service does not expose.
"""
