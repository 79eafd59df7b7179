args: [check, -f, input.yaml, --against, deployed.yaml]
right: Starting a canary passes. IC3223 still says that the header does not pass the transformer.
exit: 0
contains: [IC3223]
