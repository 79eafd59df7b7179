args: [check, -f, input.yaml, --against, none]
right: The chart of Redis cannot set KServe's default mode, so the invalid canary stays an error.
exit: 1
contains: ['error \[IC1302\]']
lacks: []
