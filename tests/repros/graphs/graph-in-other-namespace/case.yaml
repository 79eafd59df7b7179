args: [preview, -f, input.yaml, --against, base.yaml, --setup, ingressctl, --provider, istio]
right: The preview shows that the graph loses its public host.
exit: 1
contains: ['IC6010|flow-apps\.example\.com[^\n]*stop']
