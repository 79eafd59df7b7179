args: [render, -f, input.yaml, --against, none, --compare, 'istio,gateway_api']
right: No differences.
exit: 0
contains: []
lacks: ['(?m)^\s+[-+]any path']
