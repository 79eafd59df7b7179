"""Reconcilers for Knative's kinds, in three roles that an installation can combine.

- As Knative's network layer, `ingress` hands each KIngress to the adapter of its class, and derives
  the status from the controller's probes.
- In place of Knative Serving, `service`, `configuration`, `revision`, `pod_autoscaler`, `metric`,
  `serverless_service`, `route` and `domain_mapping` reconcile one kind each.
- Where no KIngress exists, as in manifests, `prediction` runs the last two and the adapters to
  predict it.

Code for one kind lives in that kind's package. `admission`, `checks` and `common` serve several.

Knative Serving's kinds own each other like this:

    Service -> Configuration -> Revision -> Deployment
       |                           `-> PodAutoscaler -> ServerlessService -> Endpoints
       `-> Route -> KIngress -> provider                                     (pods or activators)
"""
