# Generates one OpenShift Route per host and path. The router matches path prefixes by segment,
# splits traffic between a Service and up to three alternate backends, and rewrites prefixes and
# sets headers through fields or annotations. It does not support header or regex matches.
name: openshift
kinds:
- group: route.openshift.io
  kind: Route
capabilities: [weights, set-headers, path-rewrite, timeout]
unit: rule
maxBackends: 4
readiness:
- kind: Route
  list: ingress
  condition: Admitted
