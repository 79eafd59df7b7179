report: found in 0.12.0
kind: missed-fault
args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --provider, gateway_api, --exit-zero]
right: Each rule that replaces a prefix has one match, also in the additional routes.
exit: 0
contains: [iris-path-variants-2, ReplacePrefixMatch]
lacks: [IC4160]
