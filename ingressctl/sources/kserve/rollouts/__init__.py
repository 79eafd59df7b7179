"""Connect `ingressctl.rollouts` to a service, with an adapter for each way to run a canary.

`deployments` and `own_revisions` put the share into the service's own objects, in the order of
`phase`. `pinned_routes` patches Knative's Route beside KServe, and has its own order, because it
must run even if those objects cannot be built. `knative` has what the last two share.
"""
