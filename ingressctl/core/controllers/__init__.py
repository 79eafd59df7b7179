"""The capabilities of a cluster's controllers, and the remedies that therefore work in it."""
