report: found while moving services to another gateway
kind: harmful-change-passes
args: [check, -f, input.yaml, --against, base, --setup, ingressctl, --fail-on, warning]
right: The predictor's host leaves the new gateway, while the service's own host leaves the old one.
exit: 1
contains:
  - 'IC4904\] \(InferenceService ml/iris'
  - 'iris-predictor\.ml\.example\.com will stop answering at the address of istio-system/knative-gateway, where'
