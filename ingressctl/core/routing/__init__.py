"""Routing helpers that sources and providers share."""
