"""API types, ConfigMap parsing, defaulting and validation."""
