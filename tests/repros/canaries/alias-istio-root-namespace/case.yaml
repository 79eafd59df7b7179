report: Istio 1.30.3, istio-discovery/templates/configmap.yaml
kind: alias-istio-root-namespace
args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --provider, istio, --exit-zero]
right: A STRICT policy in istiod's namespace applies to the whole mesh, and rules the alias out.
exit: 0
contains: ['kind: VirtualService']
lacks: ['type: ExternalName']
