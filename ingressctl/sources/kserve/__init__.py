"""Reconcilers for KServe's InferenceService and InferenceGraph."""
