"""Runners for the kingress-* suites, one module per suite."""
