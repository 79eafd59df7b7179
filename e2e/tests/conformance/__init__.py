"""Knative's conformance suites."""
