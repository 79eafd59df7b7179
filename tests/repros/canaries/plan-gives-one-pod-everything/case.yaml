report: 'argoproj/argo-rollouts#4612, #3941'
kind: plan-gives-one-pod-everything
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
right: KServe 0.20 sizes the canary from trafficPercent 0, so its HPA is 1 to 1 and the plan gives one pod the load of 10.
  A warning names the canary's size.
exit: 0
contains:
- (?m)^ *(warning|error) .*(\n {2,}(?!info |warning |error ).*)*(?i:replica|\b(one|1|single) pod)
lacks: []
