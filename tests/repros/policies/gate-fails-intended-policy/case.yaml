args: [check, -f, input.yaml, --against, none]
right: The policy admits the gateway on the port of ambient mode, and the files show no other caller. The check passes.
exit: 0
contains: []
lacks: [blocks\s+connections\s+from\s+gateway]
