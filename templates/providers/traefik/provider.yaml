# Generates one Traefik IngressRoute per host group, plus Middlewares for rules that modify
# requests. Timeouts are unsupported: Traefik sets them in a ServersTransport, which these templates
# cannot attach to a single rule.
name: traefik
kinds:
- group: traefik.io
  kind: IngressRoute
- group: traefik.io
  kind: Middleware
capabilities:
- header-match
- method-match
- exact-path
- regex-path
- weights
- set-headers
- host-rewrite
- path-rewrite
- regex-rewrite
- wildcard-host
unit: group
readiness: []
