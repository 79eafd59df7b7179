args: [check, -f, input.yaml, --against, none, --setup, beside, --provider, istio, --exit-zero]
right: A finding reports the transformer's --predictor_host.
exit: 0
contains: ['(?m)^ *(warning|error) .*(\n {2,}(?!info |warning |error ).*)*(?i:predictor_host|iris-incluster)']
