"""Installation on the supported platforms."""
