"""The installation guides, upgrades and incidents on a real node."""
