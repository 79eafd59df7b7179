args: [check, -f, input.yaml, --against, before.yaml, --setup, beside, --provider, gateway_api, --kserve-release, "0.21"]
right: The chart's local Gateway is private although the files lack it, so the alias exposes nothing.
exit: 0
contains: []
lacks: [IC7409, IC3502]
