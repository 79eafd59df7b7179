"""Compare desired objects with stored ones."""
