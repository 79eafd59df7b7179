report: tried as a new user would
kind: incomplete-prediction
args: [preview, -f, input.yaml, --against, base.yaml, --setup, kserve, -o, traffic]
today: Only the predictor's hosts are listed. The URL that clients call is absent, so it looks unaffected.
right: The service's own URL is listed too, because the transformer sends 10% of its requests to the new model.
exit: 1
contains: [torch-transformer\.ml-prod\.example\.com]
lacks: []
