"""Parsers for URLs, their paths and TLS certificates."""
