args: [check, -f, input.yaml, --against, none, --setup, beside, --provider, istio]
right: Reports that the transformer bypasses the canary.
exit: 1
contains: [IC3204]
