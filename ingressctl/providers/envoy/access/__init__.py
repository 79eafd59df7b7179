"""Enforce access policies: API keys, JWTs and rate limits.

The filters are always in the listener, enabled and static, and do nothing for a route without
settings. Envoy fixes the set of filters at the first route match, which finds no route for a Host
in upper case, so a filter that each route had to enable could be bypassed. All settings travel in
route tables, so a change drains no connection. Tokens and large sets of keys are checked by
`verifiers`, which all hosts of a policy share.

The gateway removes `x-ingressctl-client` from every incoming request, even for services without
keys, so that no client can forge it. Envoy itself answers Knative's readiness probes and redirects
to HTTPS. Of a pending ACME challenge in a KIngress, only the exact path is open.
"""
