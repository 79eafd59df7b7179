"""Advice is tested by following it."""
