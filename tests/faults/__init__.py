"""Fault injection between the controller and an API server."""
