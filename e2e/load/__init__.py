"""Helpers for testing that rollouts and controller crashes never fail a request."""
