"""Checks of the path of one traced request: its policies, its backends and their pods."""
