args: [check, -f, input.yaml, --against, none, --setup, ingressctl]
right: Since 1.7.0, zero is valid and turns retries off.
exit: 0
lacks: [IC3328]
