report: found in 0.8.0
kind: wrong-advice
args: [check, -f, input.yaml, --against, none, --assume, ready]
today: The help offers --assume ready, which gives the same error. Adding protocolVersion v2 ends it.
right: The help says that a bundled runtime serves this format with protocol v2, and does not offer a flag that changes nothing.
exit: 1
contains: ['protocolVersion|\b[vV]2\b']
lacks: [use\s+--assume\s+ready]
