# These examples need ingressctl's controller, and a gateway that can split traffic.
controller:
  setup: routes
  provider: envoy
against: cluster-config.yaml
