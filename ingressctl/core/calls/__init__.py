"""Whose Service, host or tag an address is, and who calls it."""
