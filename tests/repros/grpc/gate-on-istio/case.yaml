args: [check, -f, input.yaml, --setup, rollouts]
right: Istio's series have the gRPC status, which the gate reads.
exit: 0
lacks: [IC7240]
contains: []
