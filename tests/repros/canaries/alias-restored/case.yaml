report: Velero 1.18.1, pkg/restore/restore.go
kind: alias-restored
args: [render, -f, input.yaml, --against, none, --setup, beside, --provider, istio, --assume, ready, --exit-zero]
right: An alias that a restore left without its owner is adopted, and keeps its route.
exit: 0
contains: ['(?m)^ *- iris-incluster\.demo\.svc\.cluster\.local$']
lacks: []
