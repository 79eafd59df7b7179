"""Runners for the suites of Knative Serving's API."""
