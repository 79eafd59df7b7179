report: 'argoproj/argo-rollouts#4612'
kind: canary-size-shrinks-stable
args:
- check
- -f
- input.yaml
- --against
- before.yaml
- --setup
- beside
- --provider
- istio
- --exit-zero
right: KServe 0.20 subtracts the canary's 10 replicas from the predictor's 10 at once, so the stable HPA is 1 to 1 while it
  has nearly all traffic, and also after a rollback. A warning says that the stable version shrinks.
exit: 0
contains:
- (?m)^ *(warning|error) .*(\n {2,}(?!info |warning |error ).*)*(?i:(stable|predictor).*(replica|\bpods?\b|scal|shrink)|(replica|\bpods?\b|scal|shrink).*(stable|predictor))
lacks: []
