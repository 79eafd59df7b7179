"""The documented installations."""
