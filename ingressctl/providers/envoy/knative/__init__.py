"""KIngress support of the envoy provider, which replaces Kourier.

- Rules for one host are merged, longest path first. `/a` also matches `/ab`.
- The internal port also serves public hosts.
- A changed KIngress takes effect once every backend that gets traffic has a ready endpoint.
- Requests have no timeout. gRPC and WebSocket need no configuration.
- A port's name or `appProtocol` selects HTTP/2, unless the KIngress has
  `kourier.knative.dev/disable-http2: "true"`.
- With `system-internal-tls`, backends use TLS 1.3, verified against the Secret
  `routing-serving-certs` and ConfigMaps labeled `networking.knative.dev/trust-bundle=true`.
"""
