report: found in 0.12.0
kind: missed-fault
args: [check, -f, input.yaml, --against, none, --setup, ingressctl, --provider, gateway_api, --exit-zero]
right: A split with six backends is reported for an AWS load balancer, which takes five.
exit: 0
contains: [IC4160, at most 5; use at most 4 canaries]
lacks: []
