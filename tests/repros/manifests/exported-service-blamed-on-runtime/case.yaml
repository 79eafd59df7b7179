args: [describe, isvc/churn, -n, ml, -f, input.yaml, --against, none, --setup, kserve, -q]
right: The status has a ready revision, so KServe found a runtime. The file has no runtimes at all. The
  cause is the one in the status.
exit: 0
contains: ['is not ready: .*load balancer']
lacks: [no runtime found]
