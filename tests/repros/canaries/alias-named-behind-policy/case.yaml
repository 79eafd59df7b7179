report: ingressctl 0.13.0 on Envoy Gateway 1.9.1
kind: alias-named-behind-policy
args: [check, -f, input.yaml, --setup, ingressctl, --fail-on, warning]
right: A policy keeps the alias from the gateway, so a finding says that the transformer reaches no canary.
exit: 1
contains: [iris-incluster|only-transformer]
lacks: []
