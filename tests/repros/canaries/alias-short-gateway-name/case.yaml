report: CoreDNS 1.14.7, plugin/etcd/msg/service.go
kind: alias-short-gateway-name
args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --exit-zero]
right: The alias has the gateway's full name, because DNS does not complete a CNAME.
exit: 0
contains: ['externalName: local\.kserve\.svc\.cluster\.local']
lacks: ['(?m)externalName: local\.kserve$']
