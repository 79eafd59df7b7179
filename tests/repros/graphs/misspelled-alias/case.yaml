args: [check, -f, input.yaml, --against, none, --setup, ingressctl]
right: Only a service named irs could have that alias, and the files have none.
exit: 1
contains: ['IC7170.*there is no Service ml/irs-incluster']
lacks: []
