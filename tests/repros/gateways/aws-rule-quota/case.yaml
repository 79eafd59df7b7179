report: found in 0.12.0
kind: missed-fault
args: [check, -f, input.yaml, --against, none, --setup, ingressctl, --provider, gateway_api, --exit-zero,
  --fail-on, info]
right: Five services with two tagged canaries need 110 rules on two listeners.
exit: 0
contains: [IC4610.* need 110 rules]
lacks: []
