"""Execute a write plan against the API server."""
