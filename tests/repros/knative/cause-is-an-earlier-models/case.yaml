report: a trial beside KServe 0.17.1 on 0.8.0, reduced
kind: wrong-cause
args: [canary, iris, status, -n, anever, --against, input.yaml]
today: The first line blames the failed download of the previous commit's model, as do describe and wait.
right: The cause is that the pod of the latest model, v4, fits no node.
exit: 0
contains: [Unschedulable|Insufficient cpu]
lacks: ['not ready: ModelLoadFailed']
