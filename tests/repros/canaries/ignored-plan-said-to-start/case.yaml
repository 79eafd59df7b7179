args: [preview, -f, input.yaml, --against, base.yaml, --setup, rollouts]
right: A plan that has no effect is not reported as starting.
exit: 1
contains: [IC7201]
lacks: [IC7206]
