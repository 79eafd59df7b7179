args: [explain, 'http://scores.example.org/v1/models/oak:predict', -f, input.yaml, --against, none, --setup, kserve]
right: With this flag of Knative 1.24, the mapping uses the Route's own backends, so the request reaches the revision.
exit: 0
contains: [oak-00001]
lacks: [returns 500, ExternalName]
