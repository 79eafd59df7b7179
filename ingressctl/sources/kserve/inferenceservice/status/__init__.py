"""Derive an InferenceService's conditions and Events from its workloads."""
