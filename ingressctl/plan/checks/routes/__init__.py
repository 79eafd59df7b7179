"""Checks of route objects: their matches, their backends and their order on a host."""
