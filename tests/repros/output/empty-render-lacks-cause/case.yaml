report: found in 0.8.0
kind: missing-hint
args: [render, -f, input.yaml, --against, none, --provider, ingress]
today: No objects, and advice to use another provider. The deployment mode, which the user never chose, is not mentioned.
right: The output names the property of the service that leaves it without an Ingress.
exit: 1
contains: [Standard|RawDeployment|deploymentMode]
lacks: []
