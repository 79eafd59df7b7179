report: found in 0.12.0
kind: missed-fault
args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --provider, istio, --exit-zero]
right: A VirtualService without a timeout has no limit, and Istio refuses 0s.
exit: 0
contains: ['kind: VirtualService']
lacks: ['timeout:']
