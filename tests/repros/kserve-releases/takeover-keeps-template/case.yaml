args: [preview, -f, input.yaml, --against, base.yaml, --setup, ingressctl, --compat, kserve, -o, human]
right: KServe 0.22 dropped the runtime's --model_name, which the service overrides. The take-over keeps that template.
exit: 1
contains: [IC7473, 0 to change]
lacks: [pods restart]
