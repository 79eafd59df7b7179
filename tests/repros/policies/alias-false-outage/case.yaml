args: [check, -f, input.yaml, --against, none, --setup, ingressctl, --provider, istio]
right: Nothing is blocked. The transformer calls the alias, and the policy admits the gateway.
exit: 0
lacks: [IC3610]
