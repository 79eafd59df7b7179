"""Replay the cases of tests/cases against a real API server."""
