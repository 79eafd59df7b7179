"""Envoy listeners and their HTTP filters."""
