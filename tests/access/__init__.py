"""Authentication and rate limits, from annotations to routes."""
