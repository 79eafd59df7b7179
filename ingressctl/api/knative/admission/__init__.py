"""Defaulting and validation of Knative Serving's kinds, as Knative's webhook performs them."""
