args: [check, -f, input.yaml, --against, none, --setup, ingressctl]
right: The field is valid.
exit: 0
lacks: [IC1120, IC1170]
