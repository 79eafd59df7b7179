"""The second hop: ingressctl's built-in gateway behind another gateway.

Istio, Gateway API and Contour cannot enforce ingressctl's authentication and limits, or route by
model. They keep TLS and forward the affected hosts to Envoy with the Host unchanged. Envoy gets the
real rules, and responds with 404 to a host that it does not know, so a mistake closes a route.

`envoy_hop` finds Envoy's Services, and `hop_usage` decides whether an object takes the hop.
`hop_routes` then splits its routes into an outer and an inner part, and `hop_ingress` does so for a
KIngress.
"""
