"""Envoy route configurations, and reading them back into a route table."""
