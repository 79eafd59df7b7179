report: tried as a new user would, at 0.14.0
kind: exit-status
args: [render, -f, input.yaml, --provider, ingress]
today: It warns that an Ingress cannot route in Knative mode, prints no object, and exits with 0.
right: It fails, as it does for a Standard-mode canary that an Ingress cannot route.
exit: 1
contains: [Knative mode]
