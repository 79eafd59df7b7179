args: [check, -f, input.yaml, --against, none, --setup, beside, --fail-on, warning]
right: KServe gives a canary at 0% no replica, and with the autoscaler class none nothing adds one. The tag can never answer. A warning says to set the canary's minReplicas.
exit: 1
contains: ['(?i)(warning|error) \[IC\d+\].*(canary|blue)', '(?i)replica|pod']
lacks: []
