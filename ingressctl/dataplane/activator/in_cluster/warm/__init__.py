"""The warm path, on which Envoy forwards requests without asking the activator.

A revision with a usable pod is *warm* from a second after its first request until it has had none
for a minute. The activator is the xDS server of its Envoy, and gives it routes for those revisions.
WebSockets, bodies with a `Content-Length` over 256 KiB, and requests that name the revision only in
the Host still go to `ext_proc`. `extensions.serving.activator.warm_load` explains how warm requests
are counted.

Under a `containerConcurrency`, `slot_loan` lends the pods' free slots to Envoy. When a request has
to wait, it recalls them, and all requests take the slower path until none has waited for five
seconds and the warm ones have ended. It lends no slots if requests have affinity keys, or for
several pods without the switch `activator-least-busy`.

A pod can get one request too many if two of Envoy's workers take its last slot at once, and more
after a restart of the activator's container. Its queue-proxy holds those, so the model never
exceeds its limit.
"""
