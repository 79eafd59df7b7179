report: tried as a new user would
kind: confusing-message
args: [up, -f, input.yaml, --setup, kserve, --dump]
today: 'error: --setup kserve conflicts with --provider ''envoy''; help: remove one of them. No --provider was passed.'
right: up says that it always serves ingressctl's routes, which differ from KServe's. Change exit if it should then continue.
exit: 2
lacks: [--provider, remove one of them]
contains: []
