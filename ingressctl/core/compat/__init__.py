"""The compatibility switches and their descriptions."""
