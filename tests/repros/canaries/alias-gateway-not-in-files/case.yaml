report: ingressctl 0.13.0 beside KServe 0.20
kind: alias-gateway-not-in-files
args: [check, -f, input.yaml, --against, none, --setup, beside]
right: Files without a Gateway do not show that Knative's local gateway is missing.
exit: 0
contains: []
lacks: [was\s+not\s+found]
