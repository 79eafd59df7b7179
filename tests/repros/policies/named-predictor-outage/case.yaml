args: [check, -f, input.yaml, --against, base.yaml, --setup, ingressctl, --provider, istio]
right: Fails, because the policy keeps the transformer from reaching the predictor.
exit: 1
contains: [IC3610]
