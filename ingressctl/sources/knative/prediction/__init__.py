"""Predict how Knative routes a Service where no KIngress exists, as in manifests."""
