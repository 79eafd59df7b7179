reason: |
  Q45: the mode was resolved once, to the default Standard, and every step uses it. So the
  pass goes on: the Deployment is made and, as it is not available yet, no route is.
  The condition is False offline, and Unknown on a cluster, where the wait can end.
expected: ''
status: |
  deploymentMode: Standard
  conditions:
  - type: IngressReady
    reason: Predictor ingress not created
