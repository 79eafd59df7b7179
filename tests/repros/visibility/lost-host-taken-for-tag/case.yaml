args: [check, -f, input.yaml, --against, base.yaml, --setup, ingressctl, --provider, istio]
right: Fails, as it does if the canary has another name, because the public URL is lost.
exit: 1
contains: ['warning \[IC3501\]']
