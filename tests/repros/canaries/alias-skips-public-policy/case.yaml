report: ingressctl 0.13.0 on Envoy Gateway 1.9.1
kind: alias-skips-public-policy
args: [explain, 'http://iris-incluster.ml.svc.cluster.local/v1/models/iris:predict', -f, input.yaml, --setup, ingressctl]
right: The alias's route has the cluster-local label, which the manual's JWT policy excludes.
exit: 0
contains: [iris-blue-predictor]
lacks: [SecurityPolicy ml/iris]
