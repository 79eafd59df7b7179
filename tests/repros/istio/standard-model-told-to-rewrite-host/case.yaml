args: [check, -f, input.yaml, --against, none, --setup, kserve, --fail-on, warning]
right: It says to route directly to Service vision/detect-predictor.
exit: 1
contains: [detect-predictor]
lacks: [name of an existing Knative Service]
