"""Envoy clusters, their endpoints and their limits."""
