report: NGINX Gateway Fabric 2.6.7, graph/backend_refs.go
kind: alias-gateway-features
args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --exit-zero]
right: gatewayImplementation applies to a local Gateway of the same class, so no backend has a filter.
exit: 0
contains: ['kind: HTTPRoute', iris-incluster\.demo\.svc]
lacks: ['weight: \d+\n +filters:']
