"""Sequences of changes to a service under load."""
