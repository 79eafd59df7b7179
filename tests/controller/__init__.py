"""Integration tests of the controller against the in-memory API server."""
