report: tried as a new user would
kind: incomplete-prediction
args: [explain, 'http://torch-transformer.ml-prod.example.com/v1/models/mnist:predict', -X, POST, -f, input.yaml, --against, base.yaml, --setup,
  kserve]
today: The trace ends with 100% at the transformer, and mentions neither the predictor nor its 90/10 split.
right: The trace continues to the predictor's revisions, or says that the transformer calls the predictor.
exit: 0
contains: [torch-transformer-predictor]
lacks: []
