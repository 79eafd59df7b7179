"""The source for Knative's Ingress (KIngress), which replaces its networking adapters.

A problem with one KIngress affects no other. Ready is Unknown for the first two of these reasons
and otherwise False:

- `Uninitialized`: a probe has not passed, or the gateway has no ready pod. The routes are updated.
- `EndpointsNotReady`: a new backend has no endpoints at the gateway yet (`contour`, `kourier`). The
  routes are unchanged.
- `InvalidSpec`, `InvalidConfig`, `DomainConflict`, `ServicePortNotFound`: the routes are unchanged.
- `ServiceNotFound`, `SecretNotFound`, `SecretInvalid`: what happens to the routes depends on the
  class.
- `HostNotAllowed`: a tenant policy forbids a host, or it is an in-cluster name of another
  namespace. The routes are updated without that host.
- `ObjectNotOwned`: an object that ingressctl would create belongs to something else, and is
  unchanged.

Under `--compat kserve`, an error leaves Ready Unknown with the reason `ReconcileIngressFailed`, and
the condition `NetworkConfigured` has the cause.
"""
