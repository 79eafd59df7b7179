"""The InferenceService reconciler. The entry point is `reconcile.py`.

`reconcile` builds the workloads, and then `routing_phase` builds the routes from a
`RoutingContext`. That context also holds the service's `Tags`, which `tags.names` computes, and the
fields through which the model host and the second hop attach. Each deployment mode has three
modules in `routes`, whose names start with `standard_` or `knative_`:

- `routes` builds a route.
- `mode` selects the routes that can be served now, with a verdict.
- `status` writes `IngressReady`, `url` and `address` from that selection.
"""
