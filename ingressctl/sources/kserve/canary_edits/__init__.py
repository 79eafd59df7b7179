"""Compute the edits that `ingressctl canary` makes to an InferenceService."""
