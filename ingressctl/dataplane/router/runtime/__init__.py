"""The router's processes: startup, graph reloading, metrics and shutdown."""
