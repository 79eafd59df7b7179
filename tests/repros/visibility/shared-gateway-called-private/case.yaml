args: [describe, isvc/churn, -n, ml, -f, input.yaml, --against, none, --setup, kserve, -q]
right: The Gateway is also the external one, so anyone reaches the public host. It is listed as a way
  in.
exit: 0
contains: ['From outside the cluster:\n(  .*\n)*?  http://churn-predictor\.ml\.models\.example\.org/']
lacks: [not reachable]
