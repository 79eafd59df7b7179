"""The activator of Knative Serving, which runs in a pod beside its Envoy.

It is a Deployment of its own with its own watches, so it keeps serving while the controller is
down. Envoy asks it through `ext_proc` when and where to forward each request, except for those that
`warm` lets Envoy forward by itself. Each of the two paths counts only its own requests.

If the activator cannot connect to a pod, it queues the request again, unless more than 1 MiB of the
body has been read. A held request is dropped when its client disconnects. If Envoy has read only
part of the body, it notices that only after forwarding the request, and the model then usually gets
a truncated one. gRPC cancellations are always seen.

If a revision has a `containerConcurrency`, the activator replicas divide its pods among themselves.
They share a pod only if there are fewer pods than replicas.
"""
