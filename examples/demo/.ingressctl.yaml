# KServe alone would send the Standard-mode canaries no traffic.
controller:
  setup: routes
against: configuration.yaml
