"""The in-cluster alias: a second name for the predictor, at which canaries get their share."""
