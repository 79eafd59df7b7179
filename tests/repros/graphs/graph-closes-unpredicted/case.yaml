args: [check, -f, input.yaml, --against, base.yaml, --setup, ingressctl, --provider, istio]
right: The graph's URL stops answering.
exit: 1
contains: ['flow-demo\.example\.com[^\n]*stop']
lacks: [IC6011]
