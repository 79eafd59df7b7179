report: tried as a new user would
kind: misleading-advice
args: [canary, torch-transformer, tags, -f, input.yaml, --against, base.yaml, --setup, kserve]
today: Two unlabeled requests are printed under latest. The one to the transformer's tag selects no predictor revision.
right: The transformer's tag is left out, or the output says which request bypasses the transformer and which is split by weight.
exit: 0
lacks: ['(?s)\A(?!.*(?i:bypass|split|by weight|\(transformer\))).*latest-torch-transformer-transformer']
contains: []
