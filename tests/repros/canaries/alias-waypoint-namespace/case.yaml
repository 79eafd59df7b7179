report: Istio 1.30.3, pilot/pkg/serviceregistry/ambient/waypoints.go
kind: alias-waypoint-namespace
args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --provider, istio, --exit-zero]
right: The policy of a waypoint in another namespace rules the alias out.
exit: 0
contains: ['kind: VirtualService']
lacks: ['type: ExternalName']
