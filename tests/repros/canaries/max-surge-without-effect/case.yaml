kind: max-surge-without-effect
args: [check, -f, input.yaml, --against, none, --setup, beside, --provider, istio, --exit-zero]
right: KServe sizes the Deployments, so maxSurge cannot limit them.
exit: 0
contains: [IC7224]
lacks: []
