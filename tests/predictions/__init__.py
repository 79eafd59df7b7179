"""Predictions for a cluster that runs KServe, alone or with ingressctl beside it."""
