"""The built-in Knative Serving: scaling to zero, and replacing Knative."""
