"""The descriptions of the compatibility switches, one module per area."""
