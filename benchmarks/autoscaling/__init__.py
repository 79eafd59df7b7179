"""Benchmark the autoscaler with many busy revisions, beside Knative's."""
