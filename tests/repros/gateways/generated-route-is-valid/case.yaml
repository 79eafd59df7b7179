report: found in 0.12.0
kind: missed-fault
args: [check, -f, input.yaml, --against, none, --setup, ingressctl, --provider, istio, --exit-zero]
right: Istio refuses a host that ends in a number, so an IP address is no domain.
exit: 0
contains: ['IC4160.*Istio would reject spec.hosts\[0\].*192.0.2.10']
lacks: []
