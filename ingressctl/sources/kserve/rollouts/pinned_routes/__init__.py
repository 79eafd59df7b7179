"""Run rollout plans on the Knative revisions that KServe creates.

KServe asks Knative to send all traffic to the latest revision. The controller overrides that by
*pinning* the component's Route, so that a rollback needs neither KServe nor a healthy canary:

1. The controller writes the Route's traffic, with revisions by name only. A new revision therefore
   gets nothing, whatever created it.
2. A webhook keeps that traffic for every other writer (`api.kserve.pins.route_pins`). Knative
   accepts the result, and reports the real split to KServe.
3. The service's spec and KServe's status fields are written only to end a pin, or a hold.

`revisions` observes, `history` and `phase` decide, and `pinning` writes. `admission` keeps a hold
in each write, and `edit_rules` refuses the edits that no pin can hold back. The steps, the
comparison and the record of models are those of every other rollout.

A plan adds no host, but a service that had the host `prev` before its Route was pinned keeps it. A
revision that starts briefly asks for all of its `minReplicas`. Lowering a transformer's own
`canaryTrafficPercent` gives no earlier revision the traffic back, so the user must revert the
transformer. ``release-rollouts --outage`` keeps the webhook of the pins for the controller's
return.
"""
