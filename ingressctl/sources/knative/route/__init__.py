"""The reconciler of Knative Routes."""
