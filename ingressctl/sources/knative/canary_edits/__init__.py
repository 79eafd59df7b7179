"""Compute the edits that `ingressctl canary` makes to a Knative Service."""
