kind: nginx-canary-called-shadowed
args: [check, -f, input.yaml, --against, none]
right: ingress-nginx merges a canary Ingress into the main one with the same host and path, so 20% reaches elm-next.
exit: 1
contains: []
lacks: [IC2201]
