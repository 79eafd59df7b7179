args: [check, -f, input.yaml, --setup, rollouts]
right: A REST model's failures have an HTTP status.
exit: 0
lacks: [IC7240]
contains: []
