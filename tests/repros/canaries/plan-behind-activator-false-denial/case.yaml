report: 'knative/serving, kpa.go: the activator stays in the path'
kind: plan-behind-activator-false-denial
args: [check, -f, input.yaml, --against, none, --setup, rollouts, --exit-zero]
right: The requests reach the pods from the activator, which the policy admits. No error.
exit: 0
contains: []
lacks: ['error \[IC(5904|7204)\]']
