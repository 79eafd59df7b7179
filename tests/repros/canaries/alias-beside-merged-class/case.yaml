report: ingressctl 0.13.0 on Envoy Gateway 1.9.1
kind: alias-beside-merged-class
args: [render, -f, input.yaml, --setup, ingressctl]
right: Another class's Service shares only a generic label with the local gateway's, so it exposes nothing.
exit: 0
contains: ['name: iris-incluster']
lacks: [IC3204]
