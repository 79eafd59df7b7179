"""Build an InferenceService's routes in Standard and Knative mode."""
