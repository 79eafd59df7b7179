report: ingressctl 0.13.0 on Envoy Gateway 1.9.1
kind: alias-on-merged-gateways
args: [render, -f, input.yaml, --setup, ingressctl]
right: One listener serves the public and the local Gateway, so the alias gets no route.
exit: 0
contains: [iris-predictor]
lacks: ['- \"?iris-incluster\.ml\.svc']
