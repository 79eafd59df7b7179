report: a new model for a service with one GPU
kind: no-spare-pod-outage
args: [preview, -f, input.yaml, --against, before.yaml, --setup, rollouts, --exit-zero, -o, human]
right: Warn that the service is down while the model loads, and that the step of 10 cannot split.
exit: 0
contains: ['IC7227[\s\S]*service\s+is\s+down', 'IC7228[\s\S]*steps\s+of\s+10%']
lacks: []
