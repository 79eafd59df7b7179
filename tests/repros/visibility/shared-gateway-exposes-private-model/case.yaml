args: [check, -f, input.yaml, --against, none, --setup, kserve, --fail-on, warning]
right: The route for the in-cluster host is attached to the external Gateway, so anyone who sends that
  Host reaches the private model.
exit: 1
contains: [IC3603|IC7409|IC3602, edge/main]
