"""Checks of the path of one traced request: its policies, its backends and their pods.

NetworkPolicies are evaluated for the last connection of a request: from the gateway or Knative's
activator to the model's pods, and in Standard mode from a transformer or explainer to the
predictor. A change that isolates a gateway's own pods is reported as unknown (IC3503).

Of Istio's policies, AuthorizationPolicies and PeerAuthentications are evaluated. A missing token
that a RequestAuthentication has as `REQUIRED` is reported, but bearer tokens are assumed valid. A
policy that targets an HTTPRoute is reported as one that may apply, because it needs a flag of
istiod.
"""
