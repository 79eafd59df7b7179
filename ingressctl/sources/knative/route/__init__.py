"""The reconciler of Knative Routes.

For each cluster-local host, a Route creates a *placeholder Service*, which gives that host its DNS
name. Kubernetes must mirror Endpoints to EndpointSlices for that, as it does by default. If no
ingress class is configured, a new KIngress gets the only class that the controller serves, or else
`istio`.
"""
