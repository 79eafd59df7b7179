report: found in 0.12.0
kind: missed-fault
args: [describe, isvc/iris, -n, demo, -f, input.yaml, --against, none, --setup, ingressctl, --provider,
  gateway_api, --exit-zero]
right: A route that names a Gateway is not served by the listeners of its ListenerSets.
exit: 0
contains: [HostNotOnGateway, ListenerSet]
lacks: []
