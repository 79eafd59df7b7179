kind: harmful-change-passes
args: [check, -f, input.yaml, --against, before.yaml, --setup, beside, --provider, gateway_api, --kserve-release, "0.21"]
right: Beside KServe, a commit that resets disableIngressCreation gives the routes two writers, which needs no cluster to see.
exit: 1
contains: [IC5721]
