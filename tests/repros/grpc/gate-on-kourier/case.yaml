args: [check, -f, input.yaml, --setup, rollouts]
right: Kourier counts a failed gRPC call as a 200, so the gate would pass a model that fails every call.
exit: 0
contains: [IC7240]
lacks: [IC7203]
