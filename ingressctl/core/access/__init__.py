"""Authentication and rate limits, independent of any gateway."""
