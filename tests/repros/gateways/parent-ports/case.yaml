report: found in 0.12.0
kind: missed-fault
args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --provider, gateway_api, --exit-zero]
right: Two references to one Gateway differ in the name of the listener.
exit: 0
contains: ['sectionName: https

    ', 'sectionName: https-alt']
lacks: ['port: 8443']
