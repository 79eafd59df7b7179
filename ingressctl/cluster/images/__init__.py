"""Resolve image tags to digests by asking container registries."""
