"""Checks of the hosts at which a service is published, and of who can call it there."""
