"""The formats of authentication and rate limit settings, and of the Secrets that they name."""
