"""Build the route tables, host indexes and gateway topology of a snapshot."""
