report: found in 0.8.0
kind: missed-fault
args: [check, -f, input.yaml, --against, none, --provider, istio, --fail-on, warning]
today: No finding, although the VirtualService has an empty list of gateways and the public URL is dead.
right: A warning or error names the gateway setting that the selected provider needs.
exit: 1
contains: [ingressGateway]
lacks: []
