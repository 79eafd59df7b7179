args: [check, -f, input.yaml, --against, none, --setup, beside]
right: Knative publishes the graph in front of a private model, whatever other Knative Services the files have.
exit: 1
contains: ['error \[IC6012\]']
lacks: []
