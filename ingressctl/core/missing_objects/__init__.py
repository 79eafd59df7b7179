"""Decide what it means that a snapshot lacks an object: absent, unreadable or unknown."""
