"""Observe, size and route revisions, whoever writes their Knative Services."""
