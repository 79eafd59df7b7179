report: found in 0.8.0
kind: wrong-prediction
args: [explain, "http://iris-external.example.com/v1/models/iris:predict", -f, input.yaml, --against, none, --provider, envoy]
today: Services in a namespace named external are read back as DNS names, without their namespace or model.
right: They are shown as Services with their models, as in any other namespace.
exit: 0
contains: ['iris-predictor\.external', 'gs://models/iris/1']
lacks: []
