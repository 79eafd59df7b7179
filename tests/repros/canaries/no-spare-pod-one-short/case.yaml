report: a new model for a service whose four pods take every GPU
kind: no-spare-pod-one-short
args: [preview, -f, input.yaml, --against, before.yaml, --setup, rollouts, --exit-zero, -o, human]
right: Warn that the service is one pod short while the model loads. Its steps can split.
exit: 0
contains: ['IC7227[\s\S]*one\s+pod\s+short']
lacks: [IC7228]
