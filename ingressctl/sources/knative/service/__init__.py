"""The reconciler of Knative Services."""
