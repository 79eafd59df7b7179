"""Benchmark ingressctl in place of Knative Serving against Knative itself."""
